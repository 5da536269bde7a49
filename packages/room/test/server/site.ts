import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { memoryStore } from '@doyen/core/store';
import { roomIdOf } from '@doyen/core/websocket';
import type { ActionContext } from '@doyen/room/replicated';
import { WebSocket } from 'ws';
import { joinRoom, type RoomOptions } from '../../src/index.ts';

/** A running server with the options in probes.js. */
export interface ServerProcess {
  readonly port: number;
  kill(): Promise<unknown>;
  /** Shuts the server down, as a deploy would. */
  stop(): Promise<unknown>;
  // biome-ignore lint/suspicious/noExplicitAny: each command has its own result.
  ask(command: string, room?: string, value?: unknown): Promise<any>;
}

/**
 * Prepares empty storage, and returns a function that starts a server on it. A port of 0 picks one.
 */
export type Platform = (
  folder: string,
) => Promise<(port: number, vars: Record<string, string>) => Promise<ServerProcess>>;

/** The part of a test's context that cleans up, which a `beforeAll()` hook can also provide. */
export interface Lifetime {
  onTestFinished(cleanUp: () => void | Promise<void>): void;
}

export type Site = Awaited<ReturnType<typeof startSite>>;
export type StartSite = (context: Lifetime) => Promise<Site>;

export const SOON = { timeout: 15_000, interval: 250 };
/** What the `stored` command returns for a room that has nothing but the marker of its deletion. */
export const ONLY_MARKER = '["marker"]';

export const actions = {
  add: (list: string[], item: string) => list.push(item),
  sign: (list: string[], _: undefined, call: ActionContext) => void list.push(call.from.user),
  failLater: (_: string[], __: undefined, call: ActionContext) => void call.after(1, 'fail'),
  ignore: (_: string[], __: unknown) => undefined,
  fail(_: string[], __?: unknown): void {
    throw new Error('Failed');
  },
  addLater: (_: string[], ms: number, call: ActionContext) => void call.after(ms, 'add', 'timer'),
  tick(list: string[], ms: number, call: ActionContext) {
    if (call.isTimer) list.push('tick');
    call.after(ms, 'tick', ms);
  },
  cancel: (_: string[], __: undefined, call: ActionContext) => void call.cancel('add'),
  cancelLater: (_: string[], ms: number, call: ActionContext) => void call.after(ms, 'cancel'),
};

export function createFolder({ onTestFinished }: Lifetime): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-rooms-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Starts a server for one test, and stops it when that test ends. */
export async function startSite(platform: Platform, context: Lifetime) {
  const start = await platform(createFolder(context));
  let server = await start(0, {});
  context.onTestFinished(async () => void (await server.kill()));
  return {
    ...visitorsOf(server.port, context),
    kill: () => server.kill(),
    async deploy(vars: Record<string, string> = {}) {
      await server.stop();
      server = await start(server.port, vars);
    },
    ask: (command: string, value?: unknown) => server.ask(command, roomIdOf('list'), value),
  };
}

/** The clients of a server. Each user is a device that keeps its copy. */
export function visitorsOf(port: number, { onTestFinished }: Lifetime) {
  const host = `127.0.0.1:${port}`;
  const stores: Record<string, ReturnType<typeof memoryStore>> = {};

  function join(user: string, options: Partial<RoomOptions<string[], typeof actions>> = {}) {
    stores[user] ??= memoryStore();
    return joinRoom({
      secret: 'none',
      ...{ cluster: 'list', server: `ws://${host}/rooms/`, token: () => user, WebSocket },
      ...{ id: user, user, store: stores[user], initial: [] as string[], actions },
      ...options,
    });
  }

  return {
    host,
    join,
    async visit(...args: Parameters<typeof join>) {
      const room = await join(...args);
      await room.ready();
      const events: string[] = [];
      room.node.addEventListener('fault', ({ code }) => events.push(code));
      room.addEventListener('rollback', () => events.push('rollback'));
      onTestFinished(() => room.node.leave());
      return Object.assign(room, { events });
    },
    /** Opens a raw socket, and sends `messages`. */
    async intrude(
      messages: (string | Uint8Array)[],
      { name = 'list', origin = '', address = '', headers: more = {} } = {},
    ) {
      const headers = { 'cf-connecting-ip': address, ...more };
      const socket = new WebSocket(`ws://${host}/rooms/${name}`, { origin, headers });
      const code = new Promise<number>((resolve) => socket.once('close', resolve));
      await once(socket, 'open');
      for (const message of messages) socket.send(message);
      return { socket, code };
    },
  };
}

/** The first message on a visitor's socket. */
export const ticket = (fields: object) => JSON.stringify({ v: 1, cluster: 'list', ...fields });

/** Presents a ticket on a raw socket. The `answer` is `greeted`, or the close code. */
export async function knock(
  site: Pick<Site, 'intrude'>,
  fields: object,
  options?: Parameters<Site['intrude']>[1],
) {
  const { socket, code } = await site.intrude([ticket(fields)], options);
  const answer = await Promise.race([code, once(socket, 'message').then(() => 'greeted')]);
  return { socket, code, answer };
}
