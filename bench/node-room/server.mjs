// One server process. It sends its port, and answers each message with a measurement.
import { createRoomServer } from '@doyen/room/node';
import pg from 'pg';
import { COUNTER } from './counter.mjs';

const { DATABASE_URL, DIRECTORY } = process.env;
let rooms;

async function serveRooms() {
  rooms = createRoomServer({
    ...COUNTER,
    ...(DIRECTORY
      ? { directory: DIRECTORY }
      : { database: new pg.Pool({ connectionString: DATABASE_URL }) }),
    authorize: ({ token }) => ({ user: token }),
    onError: () => undefined, // the faults are deliberate
  });
  process.once('SIGTERM', () => rooms.close().then(() => process.exit()));
  return (await rooms.listen()).port;
}

async function serveHocuspocus() {
  const { Server } = await import('@hocuspocus/server');
  const server = new Server({ port: 0, address: '127.0.0.1', quiet: true, stopOnSignals: false });
  await server.listen();
  return server.address.port;
}

function memory() {
  globalThis.gc();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

const MEASUREMENTS = {
  memory,
  cpu() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  async list() {
    const startedAt = performance.now();
    let count = 0;
    for await (const _ of rooms.list()) count += 1;
    return { count, ms: performance.now() - startedAt };
  },
  async 'list-memory'() {
    const samples = [memory()];
    let count = 0;
    for await (const _ of rooms.list()) if (++count % 1000 === 0) samples.push(memory());
    return Math.max(...samples) - samples[0];
  },
};

process.on('disconnect', () => process.exit());
process.on('message', async (type) => process.send(await MEASUREMENTS[type]()));
process.send({ port: await (DATABASE_URL || DIRECTORY ? serveRooms() : serveHocuspocus()) });
