// One server process. It sends its port, and answers each message with a measurement.
// Each contender imports its own libraries, so that its memory and startup time include no others.
import { once } from 'node:events';
import { WebSocketServer } from 'ws';
import { COUNTER } from './counter.mjs';

const { CONTENDER = 'doyen', DATABASE_URL, DIRECTORY, ORIGIN, PORT = 0 } = process.env;
const port = Number(PORT);
let commitCount = 0;

async function openPool() {
  const { Pool } = await import('pg');
  return new Pool({ connectionString: DATABASE_URL });
}

async function serveRooms() {
  const { createRoomServer } = await import('@doyen/room/node');
  const rooms = createRoomServer({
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

async function serveHocuspocus(hooks) {
  const { Server } = await import('@hocuspocus/server');
  const server = new Server({
    ...hooks,
    port,
    address: '127.0.0.1',
    quiet: true,
    stopOnSignals: false,
  });
  await server.listen();
  return server.address.port;
}

/** Saves whole documents in PostgreSQL, as Hocuspocus's database extension does. */
async function serveStoredHocuspocus() {
  const Y = await import('yjs');
  const pool = await openPool();
  await pool.query('CREATE TABLE IF NOT EXISTS documents (name text PRIMARY KEY, state bytea)');

  return serveHocuspocus({
    async onLoadDocument({ documentName, document }) {
      const { rows } = await pool.query('SELECT state FROM documents WHERE name = $1', [
        documentName,
      ]);
      if (rows[0]) Y.applyUpdate(document, rows[0].state);
    },
    async onStoreDocument({ documentName, document }) {
      await pool.query(
        'INSERT INTO documents VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET state = $2',
        [documentName, Y.encodeStateAsUpdate(document)],
      );
    },
  });
}

/**
 * Commits each update to PostgreSQL before Hocuspocus applies and acknowledges it. It appends a
 * row, which is cheaper than saving the document, and never compacts or loads those rows.
 */
async function serveCommittingHocuspocus() {
  const pool = await openPool();
  await pool.query('CREATE TABLE updates (id bigserial PRIMARY KEY, name text, content bytea)');

  const SYNC_REQUEST = 0;
  return serveHocuspocus({
    async beforeSync({ documentName, type, payload }) {
      if (type === SYNC_REQUEST) return;
      const values = [documentName, payload];
      await pool.query('INSERT INTO updates (name, content) VALUES ($1, $2)', values);
      commitCount += 1;
    },
  });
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

const SERVERS = {
  doyen: serveRooms,
  hocuspocus: serveHocuspocus,
  'stored-hocuspocus': serveStoredHocuspocus,
  'committing-hocuspocus': serveCommittingHocuspocus,
  bare: serveBare,
};

function memory() {
  globalThis.gc();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

function cpu() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

const MEASUREMENTS = {
  memory,
  rss: () => process.memoryUsage.rss(),
  cpu,
  commits: () => commitCount,
  'startup-cpu': () => startupCpuMs,
};

process.on('disconnect', () => process.exit());
process.on('message', async (type) => process.send(await MEASUREMENTS[type]()));
const boundPort = await SERVERS[CONTENDER]();
const startupCpuMs = cpu();
process.send({ port: boundPort });
