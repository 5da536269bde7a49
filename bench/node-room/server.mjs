// One server process. It sends its port, and answers each message with what it has used so far.
import { createRoomServer } from '@doyen/room/node';
import pg from 'pg';
import { COUNTER } from './counter.mjs';

const { DATABASE_URL, DIRECTORY } = process.env;

async function serveRooms() {
  const rooms = createRoomServer({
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

process.on('disconnect', () => process.exit());
process.on('message', (type) => {
  if (type === 'memory') globalThis.gc();
  const { user, system } = process.cpuUsage();
  const { heapUsed, external } = process.memoryUsage();
  process.send(type === 'memory' ? heapUsed + external : (user + system) / 1000);
});
process.send({ port: await (DATABASE_URL || DIRECTORY ? serveRooms() : serveHocuspocus()) });
