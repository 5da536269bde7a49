// Runs the guide's nginx block in front of the guide's server. Only their ports are changed.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { build } from 'esbuild';
import { expect, type TestContext, test } from 'vitest';
import { WebSocket } from 'ws';
import { startNginx } from '../../../../test-support/brokers/nginx.mjs';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { FOR_NODE } from '../node/process.ts';
import { createFolder, SOON, visitorsOf } from '../server/site.ts';

const GUIDE = 'docs/guide/room-operations.md';
const LOCATION = readSnippet(GUIDE, 'proxy_pass');
const CLUSTER = 'team/plan';
/** This differs from nginx's own address. Linux routes all of 127.0.0.0/8 to loopback. */
const PAGE_ADDRESS = '127.0.0.7';

/** Stubs for the names that the guide expects the app to define. They report to the test. */
const PLACEHOLDERS = `
  const options = {
    initial: [],
    actions: { add: (list, item) => list.push(item) },
    directory: 'rooms',
    authorize({ cluster, origin, address }) {
      process.send({ visit: { cluster, origin, address } });
      return true;
    },
  };
  const log = { error: ({ err }) => process.send({ error: err.message }), info() {} };`;

test("D35: the guide's proxy passes on a page's origin, room name and address", async (context) => {
  const { visit, origin, reports } = await deploy(context, LOCATION);
  const room = await visit();
  expect(await room.actions.add('first', { final: true })).toBe(1);
  await expect
    .poll(() => reports, SOON)
    .toEqual([{ visit: { cluster: CLUSTER, origin, address: PAGE_ADDRESS } }]);
});

test.for([
  {
    mistake: 'Host $host on another port',
    location: LOCATION.replace('Host $http_host', 'Host $host'),
    cure: 'proxy_set_header Host $http_host',
  },
  {
    mistake: 'a path in proxy_pass',
    location: LOCATION.replace(':8787', ':8787/rooms/'),
    cure: 'proxy_pass must have no path',
  },
  {
    mistake: 'a slash in proxy_pass',
    location: LOCATION.replace(':8787', ':8787/'),
    cure: 'proxy_pass must have no path',
  },
  {
    mistake: 'missing Upgrade headers',
    location: LOCATION.replace(/proxy_set_header (Upgrade|Connection) .*/g, ''),
    cure: 'pass on the Upgrade and Connection headers',
  },
])("D35: the server's log names the cure for $mistake", async ({ location, cure }, context) => {
  const { visit, reports } = await deploy(context, location);
  // The page is either refused, or keeps trying until the test ends.
  visit().catch(() => undefined);
  await expect.poll(() => reports[0], SOON).toEqual({ error: expect.stringContaining(cure) });
});

async function deploy(context: TestContext, location: string) {
  const { port, reports } = await startServer(context);
  const proxy = await startNginx(location.replace(':8787', `:${port}`));
  context.onTestFinished(() => proxy.close());

  // The page has a public name, because the server is more lenient with origins on loopback.
  const host = `app.example:${proxy.port}`;
  const origin = `http://${host}`;
  class PageSocket extends WebSocket {
    constructor(url: string) {
      // The proxy must overwrite the address that a client claims to have.
      const headers = { host, 'x-real-ip': '203.0.113.1' };
      super(url, { origin, headers, localAddress: PAGE_ADDRESS });
    }
  }
  const leaving = new AbortController();
  context.onTestFinished(() => leaving.abort());
  const options = { cluster: CLUSTER, WebSocket: PageSocket, signal: leaving.signal };
  return { origin, reports, visit: () => visitorsOf(proxy.port, context).visit('ann', options) };
}

async function startServer(context: TestContext) {
  const server = readSnippet(GUIDE, '// server.ts').replace(
    'void rooms.listen({ port: 8787 })',
    'process.send(await rooms.listen({ port: 0 }))',
  );
  const cwd = createFolder(context);
  const outfile = path.join(cwd, 'server.mjs');
  const contents = `${PLACEHOLDERS}\n${server}`;
  const stdin = { contents, loader: 'ts', resolveDir: import.meta.dirname } as const;
  await build({ ...FOR_NODE, stdin, outfile });
  const child = fork(outfile, { cwd, execArgv: [] });
  const exited = once(child, 'exit');
  context.onTestFinished(async () => {
    child.kill('SIGKILL');
    await exited;
  });
  const [{ port }] = await once(child, 'message');
  const reports: unknown[] = [];
  child.on('message', (report) => reports.push(report));
  return { port, reports };
}
