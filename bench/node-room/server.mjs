// One server process. It sends its port, and answers each message with a measurement.
// Each contender imports its own libraries, so that its memory and startup time include no others.
import { once } from 'node:events';
import { WebSocketServer } from 'ws';
import { importFromCheckout } from '../stalls/checkout.mjs';
import { COUNTER } from './counter.mjs';

const { CONTENDER = 'doyen', DATABASE_URL, DIRECTORY, ORIGIN, PORT = 0 } = process.env;
const port = Number(PORT);
let rooms;

async function openPool() {
  const { Pool } = await import('pg');
  return new Pool({ connectionString: DATABASE_URL });
}

async function serveRooms() {
  const { createRoomServer } = await importFromCheckout('@doyen/room/node');
  rooms = createRoomServer({
    ...COUNTER,
    ...(DIRECTORY ? { directory: DIRECTORY } : { database: await openPool() }),
    ...(ORIGIN && { origins: [ORIGIN] }),
    address: ({ headers, socket }) => headers['x-real-ip'] ?? socket.remoteAddress,
    authorize: ({ token }) => ({ user: token }),
    onError: () => undefined, // the faults are deliberate
  });
  process.once('SIGTERM', () => rooms.close().then(() => process.exit()));
  return (await rooms.listen({ port })).port;
}

async function serveHocuspocus() {
  const { Server } = await import('@hocuspocus/server');
  const server = new Server({ port, address: '127.0.0.1', quiet: true, stopOnSignals: false });
  await server.listen();
  return server.address.port;
}

/**
 * Saves each action and broadcasts the result. It has no presence, retries, leases or offline
 * copies.
 */
async function serveBare() {
  const pool = await openPool();
  await pool.query(
    'CREATE TABLE actions (room text, count int, action text, PRIMARY KEY (room, count))',
  );
  const counters = new Map();
  const server = new WebSocketServer({ port, host: '127.0.0.1' });
  server.on('connection', (socket, { url }) => {
    if (!counters.has(url)) counters.set(url, { count: 0, sockets: new Set() });
    const counter = counters.get(url);
    counter.sockets.add(socket);
    socket.on('close', () => counter.sockets.delete(socket));
    socket.on('message', async (action) => {
      const count = ++counter.count;
      await pool.query('INSERT INTO actions VALUES ($1, $2, $3)', [url, count, String(action)]);
      for (const each of counter.sockets) each.send(JSON.stringify({ count }));
    });
  });
  await once(server, 'listening');
  return server.address().port;
}

const SERVERS = { doyen: serveRooms, hocuspocus: serveHocuspocus, bare: serveBare };

function memory() {
  globalThis.gc();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

const MEASUREMENTS = {
  memory,
  rss: () => process.memoryUsage.rss(),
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
process.send({ port: await SERVERS[CONTENDER]() });
