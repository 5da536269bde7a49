// Runs the guide's Worker on workerd.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startWorkerd } from '../../../test-support/programs/workerd.mjs';
import { readSnippet } from '../../../test-support/snippet.mjs';
import { roomIdOf } from '../src/index.ts';
import { RawSocket } from './raw-socket.ts';
import { withShortPermissions } from './short-permissions.ts';

/** Starts an app whose tokens are its users' names, and returns its origin. */
async function startApp(): Promise<string> {
  const app = createServer(({ headers }, response) => {
    const user = String(headers.authorization).replace('Bearer ', '');
    const status = { ada: 200, bob: 200, outage: 500 }[user] ?? 401;
    response.writeHead(status).end(JSON.stringify({ user, clusters: [`mail-${user}`] }));
  });
  await once(app.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void app.close());
  return `http://127.0.0.1:${(app.address() as AddressInfo).port}`;
}

const WORKER = readSnippet('docs/guide/signaling-operations.md', 'signalingRoom(');

/** Returns a function that connects to a cluster's room. */
async function startWorker(contents: string): Promise<(cluster: string) => RawSocket> {
  const origin = await startApp();
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-guide-'));
  const workerd = await startWorkerd({
    folder,
    source: { stdin: { contents, resolveDir: import.meta.dirname } },
    objects: { ROOMS: 'Room' },
    vars: { APP: origin },
  });
  onTestFinished(async () => {
    await workerd.kill();
    rmSync(folder, { recursive: true });
  });
  return (cluster) =>
    new RawSocket(`ws://127.0.0.1:${workerd.port}/v1/rooms/${roomIdOf(cluster)}`, {
      headers: { origin },
    });
}

test("S23: the guide's Worker admits each user only to their own clusters, and names a STUN server", async () => {
  const connect = await startWorker(WORKER);

  for (const token of ['ada', 'bob']) {
    const { iceServers } = await connect(`mail-${token}`).enter({ token });
    expect(iceServers).toEqual([{ urls: expect.stringMatching(/^stun:/) }]);
  }

  for (const [token, code] of Object.entries({ bob: 4401, eve: 4401, outage: 1013 })) {
    const outsider = connect('mail-ada');
    await outsider.waitFor('welcome');
    outsider.send({ type: 'hello', token });
    expect(await outsider.closed, token).toBe(code);
  }
});

test("S28a: the guide's Worker makes a connected user present a token again", async () => {
  const connect = await startWorker(withShortPermissions(WORKER));
  const member = connect('mail-ada');
  await member.enter({ token: 'ada' });
  expect(await member.closed).toBe(4408);
}, 30_000);
