import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { roomIdOf } from '@doyen/core/internal';
import type { ActionContext } from '@doyen/core/replicated';
import { memoryStore } from '@doyen/core/store';
import type { TestContext } from 'vitest';
import { WebSocket } from 'ws';
import { startWorkerd } from '../../../../scripts/workerd.mjs';
import { joinRoom, type RoomOptions } from '../../src/index.ts';

const actions = {
  add: (list: string[], item: string) => void list.push(item),
  sign: (list: string[], _: undefined, call: ActionContext) => void list.push(call.from.user),
  failLater: (_: string[], __: undefined, call: ActionContext) => void call.after(1, 'fail'),
  fail(): void {
    throw new Error('Failed');
  },
  addLater: (_: string[], ms: number, call: ActionContext) => void call.after(ms, 'add', 'timer'),
};

/** Runs worker.js in a workerd of its own until the test ends. Each user is a device that keeps its copy. */
export async function startEdge({ onTestFinished }: TestContext) {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-rooms-'));
  const source = { entryPoints: [path.join(import.meta.dirname, 'worker.js')] };
  const platform = { folder, source, objects: { ROOMS: 'Room' }, print: () => undefined };
  let workerd = await startWorkerd(platform);
  const { port } = workerd;
  const host = `127.0.0.1:${port}`;
  const stores: Record<string, ReturnType<typeof memoryStore>> = {};
  onTestFinished(async () => {
    await workerd.kill();
    rmSync(folder, { recursive: true });
  });
  return {
    host,
    kill: () => workerd.kill(),
    async deploy(vars: Record<string, string> = {}) {
      await workerd.kill();
      workerd = await startWorkerd({ ...platform, port, vars });
    },
    async ask(command: string, value?: unknown) {
      const body = JSON.stringify([command, roomIdOf('list'), value]);
      const headers = { connection: 'close' };
      return (await fetch(`http://${host}/control`, { method: 'POST', body, headers })).json();
    },
    async visit(user: string, options: Partial<RoomOptions<string[], typeof actions>> = {}) {
      stores[user] ??= memoryStore();
      const room = await joinRoom({
        ...{ cluster: 'list', server: `ws://${host}/rooms/`, token: () => user, WebSocket },
        ...{ id: user, user, store: stores[user], initial: [] as string[], actions },
        ...options,
      });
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
      { name = 'list', origin = '', address = '' } = {},
    ) {
      const headers = { 'cf-connecting-ip': address };
      const socket = new WebSocket(`ws://${host}/${name}`, { origin, headers });
      const code = once(socket, 'close').then(([closeCode]) => closeCode);
      await once(socket, 'open');
      for (const message of messages) socket.send(message);
      return { socket, code };
    },
  };
}
