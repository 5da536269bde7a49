// Runs the guide's nginx block in front of the guide's server. Only their ports are changed.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { build } from 'esbuild';
import { afterAll, expect, type TestContext, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { startNginx } from '../../../../test-support/brokers/nginx.mjs';
import { startPostgres } from '../../../../test-support/brokers/postgres.mjs';
import { freePort } from '../../../../test-support/programs/free-port.mjs';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { FOR_NODE } from '../node/process.ts';
import { createFolder, SOON, visitorsOf } from '../server/site.ts';

const GUIDE = 'docs/guide/room-operations.md';
const SITE = readSnippet(GUIDE, 'proxy_pass');
const MAIN = readSnippet(GUIDE, 'worker_connections');
const CLUSTER = 'team/plan';
/** This differs from nginx's own address. Linux routes all of 127.0.0.0/8 to loopback. */
const PAGE_ADDRESS = '127.0.0.7';

/** Stubs for the names that the guide expects the app to define. They report to the test. */
const PLACEHOLDERS = `
  const options = {
    initial: [],
    actions: { add: (list, item) => list.push(item) },
    async onChange({ value }) {
      await new Promise((resolve) => setTimeout(resolve, 100)); // like a query
      process.send({ sold: value });
    },
    authorize({ cluster, origin, address }) {
      process.send({ visit: { cluster, origin, address } });
      return true;
    },
  };
  const log = { error: ({ err }) => process.send({ error: err.message }), info() {} };`;

const postgres = await startPostgres();
afterAll(() => postgres.close());

test("D32, D35: the guide's server is deployed behind the guide's proxy, and misses no sale", async (context) => {
  const { start, visit, origin, reported } = await deploy(context, SITE);
  let old = await start(0);
  const room = await visit();
  const sold: string[] = [];

  // The second deploy returns to a port that has just refused nginx's connections.
  for (const slot of [1, 0, 1]) {
    const next = await start(slot);
    for (let count = 0; count < 3; count += 1) {
      const seat = `seat ${sold.length}`;
      expect(await room.actions.add(seat, { final: true })).toBe(sold.push(seat));
    }

    // No page reopens the room after the last deploy, so only `close()` can report those sales.
    const isLast = sold.length === 9;
    if (isLast) await room.node.leave();
    const visits = reported('visit').length;
    expect(await old.stop()).toEqual([0, null]);
    expect(reported('sold').at(-1)).toEqual(sold);

    if (!isLast) await expect.poll(() => reported('visit').length, SOON).toBeGreaterThan(visits);
    old = next;
  }

  expect(reported('error')).toEqual([]);
  for (const seen of reported('visit')) {
    expect(seen).toEqual({ cluster: CLUSTER, origin, address: PAGE_ADDRESS });
  }
});

test.for([
  { guide: GUIDE, base: '/rooms' },
  { guide: 'docs/guide/deployment.md', base: '/v1' },
])('one address cannot fill the proxy in $guide', async ({ guide, base }, context) => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  context.onTestFinished(() => server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const site = readSnippet(guide, 'proxy_pass').replace(/:878[78]/g, `:${port}`);
  const proxy = await startNginx(site, MAIN);
  context.onTestFinished(() => proxy.close());
  const open = (localAddress: string) =>
    once(new WebSocket(`ws://127.0.0.1:${proxy.port}${base}/a`, { localAddress }), 'open');

  // This is more than nginx passes with its default `worker_connections`.
  for (let count = 0; count < 512; count += 1) await open('127.0.0.8');
  await expect(open('127.0.0.8')).rejects.toThrow('503');
  await open(PAGE_ADDRESS);
});

test.for([
  {
    mistake: 'Host $host on another port',
    site: SITE.replace('Host $http_host', 'Host $host'),
    cure: 'proxy_set_header Host $http_host',
  },
  {
    mistake: 'a path in proxy_pass',
    site: SITE.replace('//rooms', '//rooms/rooms/'),
    cure: 'proxy_pass must have no path',
  },
  {
    mistake: 'a slash in proxy_pass',
    site: SITE.replace('//rooms', '//rooms/'),
    cure: 'proxy_pass must have no path',
  },
  {
    mistake: 'missing Upgrade headers',
    site: SITE.replace(/proxy_set_header (Upgrade|Connection) .*/g, ''),
    cure: 'pass on the Upgrade and Connection headers',
  },
  {
    mistake: 'a missing address',
    site: SITE.replace('$proxy_add_x_forwarded_for', '""'),
    cure: 'X-Forwarded-For',
  },
])("D35: the server's log names the cure for $mistake", async ({ site, cure }, context) => {
  const { start, visit, reported } = await deploy(context, site);
  await start(0);
  // The page is either refused, or keeps trying until the test ends.
  visit().catch(() => undefined);
  await expect.poll(() => reported('error')[0] ?? '', SOON).toContain(cure);
});

async function deploy(context: TestContext, site: string) {
  const { ports, ...servers } = await prepareServers(context);
  const proxy = await startNginx(
    site.replace(':8787', `:${ports[0]}`).replace(':8788', `:${ports[1]}`),
    MAIN,
  );
  context.onTestFinished(() => proxy.close());

  // The page has a public name, because the server is more lenient with origins on loopback.
  const host = `app.example:${proxy.port}`;
  const origin = `http://${host}`;
  class PageSocket extends WebSocket {
    constructor(url: string) {
      // The server must ignore the addresses that a client claims to have.
      const headers = { host, 'x-real-ip': '203.0.113.1', 'x-forwarded-for': '203.0.113.2, ::3' };
      super(url, { origin, headers, localAddress: PAGE_ADDRESS });
    }
  }
  const leaving = new AbortController();
  context.onTestFinished(() => leaving.abort());
  const options = { cluster: CLUSTER, WebSocket: PageSocket, signal: leaving.signal };
  const visit = () => visitorsOf(proxy.port, context).visit('ann', options);
  return { ...servers, origin, visit };
}

async function prepareServers(context: TestContext) {
  const cwd = createFolder(context);
  const outfile = path.join(cwd, 'server.mjs');
  const contents = `${PLACEHOLDERS}\n${readSnippet(GUIDE, '// server.ts')}`;
  const stdin = { contents, loader: 'ts', resolveDir: import.meta.dirname } as const;
  await build({ ...FOR_NODE, stdin, outfile });

  const DATABASE_URL = await postgres.createDatabase();
  const ports = await Promise.all([freePort(), freePort()]);
  const reports: Record<string, unknown>[] = [];
  const reported = (kind: string) => reports.map((report) => report[kind]).filter(Boolean);

  async function start(slot: number) {
    const PORT = String(ports[slot]);
    const child = fork(outfile, { cwd, env: { DATABASE_URL, PORT }, execArgv: [] });
    const closed = once(child, 'close');
    const end = (signal: NodeJS.Signals) => child.kill(signal) && closed;
    context.onTestFinished(async () => void (await end('SIGKILL')));
    child.on('message', (report: Record<string, unknown>) => reports.push(report));

    await expect
      .poll(() => fetch(`http://127.0.0.1:${PORT}/healthz`), SOON)
      .toHaveProperty('ok', true);
    return { stop: () => end('SIGTERM') };
  }

  return { ports, start, reported };
}
