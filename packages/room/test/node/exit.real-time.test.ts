// Backends with Node's own WebSocket, whose server stops answering.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import path from 'node:path';
import { createSignalingServer } from '@doyen/signaling/node';
import { build } from 'esbuild';
import { type TestContext, test } from 'vitest';
import { createRoomServer } from '../../src/node/index.ts';
import { actions, createFolder, SOON } from '../server/site.ts';
import { FOR_NODE } from './process.ts';

const BACKEND = `
  import { once } from 'node:events';
  import { joinRoom } from '@doyen/room';
  const actions = { add: (list, item) => list.push(item) };
  const access = { cluster: 'list', server: process.env.ORIGIN + '/rooms', persist: false };
  const room = await joinRoom({ ...access, initial: [], actions });
  room.node.addEventListener('fault', () => undefined);
  await room.actions.add('one', { final: true });
  process.send('joined');
  await once(process, 'message');
  process.disconnect();
  await room.leave();`;

const SIGNALING_CLIENT = `
  import { once } from 'node:events';
  import { roomIdOf } from '@doyen/signaling';
  import { connectSignaling } from '@doyen/signaling/internal';
  const client = connectSignaling({ url: process.env.ORIGIN + '/v1', room: roomIdOf('list') });
  await once(client, 'ready');
  process.send('joined');
  await once(process, 'message');
  process.disconnect();
  client.close();`;

/** Starts a backend that reaches its server through a proxy, which `silence()` blocks. */
async function startBackend(context: TestContext, contents = BACKEND) {
  const folder = createFolder(context);
  const directory = path.join(folder, 'rooms');
  const server =
    contents === BACKEND
      ? createRoomServer({ initial: [], actions, directory, authorize: () => true })
      : createSignalingServer({ origins: '*', iceServers: [] });
  context.onTestFinished(() => server.close({ spreadMs: 0 }));
  const { port } = await server.listen();

  const sockets: Socket[] = [];
  let isOpen = true;
  const proxy = createServer({ allowHalfOpen: true }, (socket) => {
    const upstream = connect(port, '127.0.0.1');
    for (const each of [socket, upstream]) sockets.push(each.on('error', () => undefined));
    if (isOpen) socket.pipe(upstream).pipe(socket);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  context.onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    proxy.close();
  });

  const outfile = path.join(folder, 'backend.mjs');
  const stdin = { contents, resolveDir: import.meta.dirname };
  await build({ ...FOR_NODE, stdin, outfile });
  const env = { ORIGIN: `ws://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  const child = fork(outfile, { env, execArgv: [] });
  context.onTestFinished(() => void child.kill('SIGKILL'));
  await once(child, 'message');

  return {
    connectionCount: () => sockets.length / 2,
    silence({ allowsNew = false } = {}) {
      isOpen = allowsNew;
      for (const socket of sockets) socket.unpipe().pause();
    },
    async expectExit() {
      child.send('leave');
      await context.expect.poll(() => child.exitCode, SOON).toBe(0);
    },
  };
}

test.concurrent('W8l: a backend exits after it leaves a silent server', async (context) => {
  const backend = await startBackend(context);
  backend.silence();
  await backend.expectExit();
});

test.concurrent('W8l: so does a client that closes its socket to signaling', async (context) => {
  const backend = await startBackend(context, SIGNALING_CLIENT);
  backend.silence();
  await backend.expectExit();
});

test.concurrent('W8l: a probe that is still connecting does not keep it running', async (context) => {
  const backend = await startBackend(context);
  backend.silence();
  await context.expect.poll(backend.connectionCount, { timeout: 40_000 }).toBeGreaterThan(1);
  await backend.expectExit();
}, 60_000);

test.concurrent('W8l: neither does a silent socket that it has replaced earlier', async (context) => {
  const backend = await startBackend(context);
  backend.silence({ allowsNew: true });
  // The second connection is the probe.
  await context.expect.poll(backend.connectionCount, { timeout: 40_000 }).toBeGreaterThan(2);
  await backend.expectExit();
}, 60_000);
