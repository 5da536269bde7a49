// Runs the command and the guides' Node servers with `npm start`.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, type TestContext, test } from 'vitest';
import { startRedis } from '../../../test-support/brokers/redis.mjs';
import { npmStart } from '../../../test-support/programs/npm-start.ts';
import { readSnippet } from '../../../test-support/snippet.mjs';
import { roomIdOf } from '../src/index.ts';
import { RawSocket } from './raw-socket.ts';
import { withShortPermissions } from './short-permissions.ts';

const LIMIT = { timeout: 60_000 };
const DEPLOYMENT = 'docs/guide/deployment.md';
const SERVER = readSnippet(DEPLOYMENT, 'createSignalingServer(');

/** Each returns a server's code, for an app at `origin`. */
const GUIDES: Record<string, (origin: string, context: TestContext) => Promise<string> | string> = {
  'with a token': () => SERVER,
  'with a cookie': () => `
    async function findSession(cookie) {
      const response = await fetch(APP, { headers: { authorization: cookie } });
      return response.status !== 401 && response.json();
    }
    ${readSnippet(DEPLOYMENT, 'findSession(')}
    ${SERVER.replace(/async authorize\(.*?^ {2}\}/ms, 'authorize')}`,
  async 'with Redis'(origin, { onTestFinished }) {
    const folder = mkdtempSync(path.join(tmpdir(), 'doyen-redis-'));
    const redis = await startRedis({ folder });
    onTestFinished(async () => {
      await redis.kill();
      rmSync(folder, { recursive: true });
    });

    return readSnippet('docs/guide/signaling-operations.md', 'redisBackplane(')
      .replace("url: 'redis://host:6379'", `socket: { path: '${redis.socket}' }`)
      .replaceAll('https://app.example', origin)
      .replace(
        'await server.listen({ port: 8787 })',
        'console.log((await server.listen({ port: 0 })).url)',
      );
  },
};

const COMMAND = "import '../src/node/cli.ts';";

describe.runIf(process.platform === 'linux').concurrent('under npm start', () => {
  test.for(Object.entries(GUIDES))(
    "S28a: the guide's server %s stops admitting a connected user whose account is disabled",
    LIMIT,
    async ([, codeFor], context) => {
      const { expect } = context;
      const { app, connect } = await start(context, async (origin) =>
        withShortPermissions(await codeFor(origin, context)),
      );
      async function closeCodeOfNextVisit() {
        const socket = connect();
        await socket.waitFor('welcome');
        socket.send({ type: 'hello', token: 'ada' });
        return socket.closed;
      }

      const member = connect();
      await member.enter({ token: 'ada' });
      app.status = 401;
      expect(await member.closed).toBe(4408);
      expect(await closeCodeOfNextVisit()).toBe(4401);

      // An outage of the login is not a denial, which would cut the member off from its peers.
      app.status = 500;
      expect(await closeCodeOfNextVisit()).toBe(1013);
      app.status = 200;
      await connect().enter({ token: 'ada' });
    },
  );

  const programs = { ...GUIDES, 'as the command': () => COMMAND };
  test.for(Object.entries(programs))(
    'S16b: a server %s drains although Ctrl-C reaches it twice',
    LIMIT,
    async ([, codeFor], context) => {
      const { expect } = context;
      const { server, url, connect } = await start(context, (origin) => codeFor(origin, context));
      const member = connect();
      await member.enter({ token: 'ada' });

      server.signalGroup('SIGINT');
      // The kernel merges npm's signal with the first if both are pending, so send a later one too.
      const readiness = new URL('/readyz', url.replace('ws:', 'http:'));
      await expect.poll(async () => (await fetch(readiness)).status).toBe(503);
      server.signalGroup('SIGINT');

      expect(await member.closed).toBe(1012);
      expect(await server.closed).toEqual([0, null]);
    },
  );
});

/** Starts a signaling server, and an app that answers every request with Ada's session. */
async function start(context: TestContext, codeFor: (origin: string) => Promise<string> | string) {
  const app = { status: 200 };
  const http = createServer((_request, response) => {
    const session = JSON.stringify({ user: 'ada', clusters: ['mail-ada'] });
    response.writeHead(app.status).end(app.status === 200 ? session : '');
  });
  await once(http.listen(0, '127.0.0.1'), 'listening');
  context.onTestFinished(() => void http.close());
  const origin = `http://127.0.0.1:${(http.address() as AddressInfo).port}`;

  const env = { APP: origin, ORIGINS: origin, PORT: '0', TURN: 'turn.example', TURN_SECRET: 'key' };
  const contents = await codeFor(origin);
  const server = await npmStart({ contents, resolveDir: import.meta.dirname, env }, context);
  const url = await server.waitForOutput(/ws:\S+/);

  const headers = { origin, cookie: 'user=ada', 'x-forwarded-for': '192.0.2.1' };
  const connect = () => new RawSocket(`${url}/rooms/${roomIdOf('mail-ada')}`, { headers });
  return { app, server, url, connect };
}
