// Runs the guide's servers with node, and its pages in this process.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { build } from 'esbuild';
import { expect, type TestContext, test, vi } from 'vitest';
import { root } from '../../../../test-support/programs/workspace.mjs';
import { createSecret } from '../../src/index.ts';
import { GUIDE, open, snippet, withDefinition } from '../server/guide.ts';
import { createFolder, SOON } from '../server/site.ts';
import { FOR_NODE } from './process.ts';

const FIRST_SERVER = snippet('// server.js').replace(
  'await rooms.listen({ port: 8787 })',
  'console.log((await rooms.listen()).port)',
);

/** Bundles a server that prints its port first, and returns a function that starts it. */
async function prepare(context: TestContext, code: string) {
  const cwd = realpathSync(createFolder(context));
  const contents = withDefinition(code);
  const stdin = { contents, loader: 'ts', resolveDir: import.meta.dirname } as const;
  await build({ ...FOR_NODE, stdin, outfile: path.join(cwd, 'server.mjs') });
  return async (variables: NodeJS.ProcessEnv = { ROOMS_DIR: 'rooms' }) => {
    const child = spawn(process.execPath, ['server.mjs'], { cwd, env: variables });
    const exited = once(child, 'close');
    const end = (signal: NodeJS.Signals) => child.kill(signal) && exited;
    context.onTestFinished(async () => void (await end('SIGKILL')));
    const errors: string[] = [];
    createInterface(child.stderr).on('line', (line) => errors.push(line));
    const [port] = await Promise.race([once(createInterface(child.stdout), 'line'), exited]);
    expect(child.signalCode ?? child.exitCode, errors.join('\n')).toBe(null);
    return { port: Number(port), errors, end };
  };
}

test("D40: the guide's cinema keeps a sold seat through a kill -9 and a deploy to a new folder", async (context) => {
  const folder = path.join(createFolder(context), 'rooms');
  const deploy = async () => (await prepare(context, FIRST_SERVER))({ ROOMS_DIR: folder });
  const [notify, secret] = [vi.fn(), createSecret()];
  async function buy(port: number) {
    const site = { port, origin: 'http://localhost:5173' };
    const room = await open('secretFromUrl()', site, { notify, secretFromUrl: () => secret });
    await room.buy('A1');
    await room.node.leave();
  }
  const first = await deploy();
  await buy(first.port);
  expect(first.errors).toEqual([]);
  await first.end('SIGKILL');
  const second = await deploy();
  await buy(second.port);
  expect(notify.mock.calls).toEqual([['A1 is yours.'], ['Seat taken']]);
  expect(await second.end('SIGTERM')).toEqual([0, null]);
  expect(readdirSync(path.join(folder, 'lock'))).toEqual([]);
});

test("D4: the guide's first server refuses a room without a secret", async (context) => {
  const { port } = await (await prepare(context, FIRST_SERVER))();
  const site = { port, origin: 'http://localhost:5173' };
  const opening = open('secretFromUrl()', site, { secretFromUrl: () => 'none' });
  await expect(opening).rejects.toMatchObject({ code: 'access-denied' });
});

/** Any listener for a signal would have to wait for the event loop, which this blocks. */
const BLOCKED = `
  import { createRoomServer } from '@doyen/room/node';
  const rooms = createRoomServer({ initial: [], actions: {}, authorize: () => true, directory: 'rooms' });
  console.log((await rooms.listen()).port);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20_000);
  process.exit();`;

test('D40a: Ctrl-C ends a server whose process is blocked', async (context) => {
  const start = await prepare(context, BLOCKED);
  const { end } = await start();
  expect(await end('SIGINT')).toEqual([null, 'SIGINT']);
});

const APP = `
  import { createServer } from 'node:http';
  const serviceToken = 'secret';
  const sales = {};
  const userOf = async (cookie) => cookie?.replace('user=', '');
  const mayOpen = async (user) => user !== 'eve';
  const saveSales = async (cluster, count) => void (sales[cluster] = count);
  const routes = {
    '/sales': async () => sales,
    '/reserve': () => reserve('cinema', 'B2'),
    '/delete': () => deleteCinema('cinema').then(() => null),
  };
  const http = createServer(async ({ url }, response) => response.end(JSON.stringify(await routes[url]())));
  const app = { listen: () => http.listen(0, '127.0.0.1', () => console.log(http.address().port)) };`;

test("D31, D32: the guide's login, dashboard, backend and deletion work together", async (context) => {
  const withoutOwnImports = (code: string) => code.replace(/^import .* from '\.\/.*$/gm, '');
  const backend = snippet('function reserve(').replace(
    "'ws://127.0.0.1:3000/rooms'",
    "'ws://127.0.0.1:' + http.address().port + '/rooms'",
  );
  const guide = readFileSync(path.join(root, GUIDE), 'utf8');
  const login = snippet('// app.ts').replace(
    'authorize({ cluster, headers }) {',
    `authorize({ cluster, headers, token }) { ${/`(if \(token\).*?)`/.exec(guide)?.[1]};`,
  );
  const others = withoutOwnImports(backend + snippet('deleteCinema'));
  const { port, end } = await (await prepare(context, [APP, login, others].join('\n')))();
  const origin = `http://127.0.0.1:${port}`;
  const get = async (route: string) => (await fetch(origin + route)).json();
  const visit = (user: string) =>
    open('app.example/rooms', { port, origin, headers: { cookie: `user=${user}` } }, { user });

  await expect(visit('eve')).rejects.toMatchObject({ code: 'access-denied' });
  const ann = await visit('ann');
  await ann.actions.buy('A1');
  expect(await get('/reserve')).toEqual({ sold: { A1: 'ann', B2: 'backend' } });
  await expect.poll(() => get('/sales'), SOON).toEqual({ cinema: 2 });
  await get('/delete');
  await expect(ann.actions.buy('C3')).rejects.toMatchObject({ code: 'removed' });
  await expect(visit('bob')).rejects.toMatchObject({ code: 'removed' });
  expect(await end('SIGINT')).toEqual([0, null]);
});

test.for([
  ['first server', FIRST_SERVER],
  ['server with a login', APP + snippet('// app.ts')],
] as const)(
  "D40e: the guide's %s does not start on a host that has named no folder",
  async ([, code], context) => {
    const start = await prepare(context, code);
    await expect(start({})).rejects.toThrow(
      'TypeError: createRoomServer(): pass directory or database',
    );
  },
);
