// Runs the guide's Worker on workerd, and its page in this process.
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { transform } from 'esbuild';
import { expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { startWorkerd } from '../../../../test-support/programs/workerd.mjs';
import { root } from '../../../../test-support/programs/workspace.mjs';
import { createSecret, defineRoom, joinRoom, type Room } from '../../src/index.ts';
import {
  CINEMA,
  CLOUDFLARE_GUIDE,
  cloudflareSnippet,
  open,
  snippet,
  withDefinition,
} from '../server/guide.ts';

const WORKER = cloudflareSnippet('// worker.ts');
const ROOM_CLASS = /^export class Room.*^\}\)\) \{\}$/ms;

/** Serves a Worker with the binding in the guide's `wrangler.jsonc`. */
async function serve(worker: string, vars: Record<string, string> = {}, definition = CINEMA) {
  const guide = readFileSync(path.join(root, CLOUDFLARE_GUIDE), 'utf8');
  const config = JSON.parse(String(/\/\/ wrangler.jsonc(.*?)```/s.exec(guide)?.[1]));
  const [{ name, class_name }] = config.durable_objects.bindings;
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-guide-'));
  const contents = withDefinition(worker, definition);
  const source = { stdin: { contents, loader: 'ts', resolveDir: import.meta.dirname } } as const;
  const workerd = await startWorkerd({ folder, source, objects: { [name]: class_name }, vars });
  onTestFinished(async () => {
    await workerd.kill();
    rmSync(folder, { recursive: true });
  });
  return { port: workerd.port, kill: () => workerd.kill() };
}

test("D4: the guide's private room needs no login server, and a room without a secret is refused", async () => {
  const site = { ...(await serve(WORKER)), origin: 'http://localhost:5173' };
  const notify = vi.fn();
  const visit = (secret: string) =>
    open('secretFromUrl()', site, { notify, secretFromUrl: () => secret });
  const link = createSecret();
  const first = await visit(link);
  await first.buy('A1');
  expect(notify.mock.calls).toEqual([['A1 is yours.']]);
  await first.node.leave();
  await (await visit(link)).buy('A1');
  expect(notify).toHaveBeenLastCalledWith('Seat taken');
  expect((await visit(createSecret())).value).toEqual({ sold: {} });
  await expect(visit('none')).rejects.toMatchObject({ code: 'access-denied' });
});

test("D26: the guide's cinema sells nothing while its server is down", async () => {
  const { port, kill } = await serve(WORKER);
  const notify = vi.fn();
  const site = { port, origin: 'http://localhost:5173' };
  const room = await open('secretFromUrl()', site, { notify, secretFromUrl: createSecret });
  await room.buy('A1');
  await kill();
  await room.buy('A2');
  expect(notify).toHaveBeenLastCalledWith(expect.stringContaining('offline'));
  expect([room.status, Object.keys(room.preview.sold)]).toEqual(['provisional', ['A1']]);
});

test("D3c: the guide's login names the buyer, and asks the app about the room", async () => {
  const rooms: Record<string, string> = { ann: 'cinema', eve: 'opera' };
  const app = createServer(({ url, headers }, response) => {
    const user = String(headers.authorization).replace('Bearer token-', '');
    const isAllowed = url === `/session?cluster=${rooms[user]}`;
    response.writeHead(isAllowed ? 200 : 403).end(JSON.stringify({ user }));
  });
  await once(app.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void app.close());
  const origin = `http://127.0.0.1:${(app.address() as AddressInfo).port}`;
  const worker = WORKER.replace(ROOM_CLASS, () =>
    String(ROOM_CLASS.exec(cloudflareSnippet('/session'))),
  );
  const site = { ...(await serve(worker, { APP: origin })), origin };
  const visit = (user: string) =>
    open('app.example/rooms', site, { user }, { token: () => `token-${user}` });
  const ann = await visit('ann');
  await ann.actions.buy('A1');
  expect([ann.status, ann.value]).toEqual(['connected', { sold: { A1: 'ann' } }]);
  await expect(visit('eve')).rejects.toMatchObject({ code: 'access-denied' });
});

test("D27: the guide's board has an owner, an editor and a viewer", async () => {
  const board = snippet('// board.ts').replace('const board', 'const cinema');
  const worker = WORKER.replace(
    '({ cluster }) => cluster === undefined',
    '({ token }) => ({ user: token })',
  );
  const { port } = await serve(worker, {}, board);
  const { code } = await transform(board.replace(/^import .*|^export /gm, ''), { loader: 'ts' });
  const definition = new Function('defineRoom', `${code}; return cinema;`)(defineRoom);
  const visit = async (user: string) => {
    const access = { server: `ws://127.0.0.1:${port}`, user, token: () => user, WebSocket };
    const room = await joinRoom({ ...definition, ...access, cluster: 'board', persist: false });
    onTestFinished(() => room.node.leave());
    return room as Room<object, Record<'create' | 'addEditor' | 'addCard', Action>>;
  };
  const ada = await visit('ada');
  await ada.actions.create(undefined, { final: true });
  const [bob, cat] = [await visit('bob'), await visit('cat')];
  await expect(cat.actions.create(undefined)).rejects.toThrow('already has an owner');
  await expect(cat.actions.addEditor('cat')).rejects.toThrow('Only the owner');
  await ada.actions.addEditor('bob');
  await expect(cat.actions.addCard('Spam')).rejects.toThrow('only view');
  await bob.actions.addCard('Plan');
  expect(bob.value).toEqual({ owner: 'ada', editors: ['bob'], cards: ['Plan'] });
});

type Action = (draft: object, input: string | undefined) => void;
