import type { IncomingMessage } from 'node:http';
import { vi } from 'vitest';
import { createSignalingServer, type SignalingServer } from '../../src/node/server.ts';
import type { Host } from './host.ts';
import { hookCalls, OPTIONS } from './options.ts';

/** The address that a test claims to come from. */
export const addressOf = ({ headers, socket }: IncomingMessage): string =>
  String(headers['x-address'] ?? socket.remoteAddress);

/** Runs one in-process server per URL. */
export async function startNode(): Promise<Host> {
  const servers = new Map<string, SignalingServer>();
  const spies = (['log', 'warn', 'error', 'info', 'debug'] as const).map((name) =>
    vi.spyOn(console, name),
  );
  const serverAt = (url: string): SignalingServer => {
    const server = servers.get(url);
    if (server === undefined) throw new Error(`nothing is served at ${url}`);
    return server;
  };
  return {
    isLateToHangUp: false,
    async serve(options) {
      const server = createSignalingServer({ ...OPTIONS[options], address: addressOf });
      const { url } = await server.listen();
      servers.set(url, server);
      return url;
    },
    metrics: async (url) => serverAt(url).metrics(),
    remove: (url, who) => serverAt(url).remove(who),
    hookCalls: async () => hookCalls.splice(0),
    printed() {
      const lines = spies.flatMap((spy) => spy.mock.calls.map((words) => words.join(' ')));
      for (const spy of spies) spy.mockClear();
      return lines.join('\n');
    },
    async close() {
      for (const spy of spies) spy.mockRestore();
      await Promise.all([...servers.values()].map((server) => server.close()));
    },
  };
}
