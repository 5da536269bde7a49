// Runs the pages of the guide to a room's server in this process.
import { transform } from 'esbuild';
import { onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { defineRoom, joinRoom } from '../../src/index.ts';

export const GUIDE = 'docs/guide/room-server.md';
export const snippet = (marker: string) => readSnippet(GUIDE, marker);
export const CLOUDFLARE_GUIDE = 'docs/guide/room-cloudflare.md';
export const cloudflareSnippet = (marker: string) => readSnippet(CLOUDFLARE_GUIDE, marker);
export const CINEMA = snippet('// cinema.js');

/** Inlines `cinema.js`, which could not find its own imports in a temporary folder. */
export const withDefinition = (code: string, definition = CINEMA) =>
  code.replace("import { cinema } from './cinema.js';", () => definition.replace('export ', ''));

/**
 * Runs the code block that contains `marker` as a page at `origin`, whose sockets lead to `port`.
 */
export async function open(
  marker: string,
  { port, ...options }: { port: number; origin: string; headers?: Record<string, string> },
  globals: object,
  moreOptions: object = {},
) {
  class PageSocket extends WebSocket {
    constructor(url: string) {
      super(`ws://127.0.0.1:${port}${new URL(url).pathname}`, options);
    }
  }
  const join: typeof joinRoom = (given) =>
    joinRoom({ ...given, ...moreOptions, WebSocket: PageSocket, persist: false });
  const scope = { ...globals, defineRoom, joinRoom: join };
  const page = (CINEMA + snippet(marker)).replace(/^import .*|^export /gm, '');
  const { code } = await transform(page, { loader: 'ts' });
  const run = new Function(
    ...Object.keys(scope),
    `return (async () => { ${code}; return Object.assign(await joining, typeof buy === 'function' && { buy }); })()`,
  );
  const room = await run(...Object.values(scope));
  onTestFinished(() => room.leave());
  return room;
}
