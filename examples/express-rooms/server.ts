import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { createRoomServer, roomIdOf } from '@doyen/room/node';
import express, { type Express, type RequestHandler } from 'express';
import pg from 'pg';
import { BACKEND, definition, isTitle, USERS } from './definition.ts';
import { addCard, createBoard, isServiceToken } from './server/backend.ts';
import { DATA_DIR, DATABASE_URL, HOST, PORT, TRUST_PROXY } from './server/config.ts';
import { listInFile, listInPostgres } from './server/list.ts';
import { login, loginFromCookie } from './server/login.ts';

// The rooms get a pool of their own, so that a slow query on the list cannot hold them up.
const createPool = () =>
  new pg.Pool({ connectionString: DATABASE_URL, connectionTimeoutMillis: 5000 });

function openList() {
  if (!DATABASE_URL) return listInFile(path.join(DATA_DIR, 'boards.json'));
  const pool = createPool();
  // Without a listener, the error from a lost connection would crash the process.
  pool.on('error', console.error);
  return listInPostgres(pool);
}

/** Clients can forge all entries but the last. The backend bypasses the proxy, so it has none. */
const address = ({ headers, socket }: IncomingMessage) =>
  headers['x-forwarded-for']?.toString().split(',').at(-1) ?? socket.remoteAddress;

const list = await openList();

const rooms = createRoomServer({
  ...definition,
  ...(DATABASE_URL ? { database: createPool() } : { directory: path.join(DATA_DIR, 'rooms') }),
  ...(TRUST_PROXY && { address }),
  async authorize({ cluster, headers, token }) {
    const board = cluster && (await list.find(cluster));
    if (!board) return false;
    if (token) return isServiceToken(token) ? { user: BACKEND } : false;
    const visitor = loginFromCookie(headers.get('cookie'));
    return visitor && board.members.includes(visitor.user) ? visitor : false;
  },
  async onChange({ cluster, value }) {
    if (cluster) await list.setTitle(cluster, value.title);
  },
  // `roomId` and `cluster` are undefined if an error affects every board, as in a database outage.
  onError: (error, { roomId, cluster }) => console.error({ board: cluster, roomId }, error),
});

export const app: Express = express();
// The health check does not query the database. If it did, a database outage would make the
// platform restart every instance.
app.get('/healthz', (_, response) => void response.sendStatus(200));
app.use('/api', express.json(), login);

const ownerOnly: RequestHandler<{ id: string }> = async (request, response, next) => {
  const board = await list.find(request.params.id);
  if (board?.owner === response.locals['user']) next();
  else response.sendStatus(403);
};

app.get('/api/boards', async (_, response) => {
  const { user } = response.locals;
  response.json({ user, boards: await list.visibleTo(user) });
});

app.post('/api/boards', async (request, response) => {
  const title = request.body?.title;
  if (!isTitle(title)) {
    response.sendStatus(400);
    return;
  }
  // Until its first action, a room adopts any visitor's saved copy, so a modified page could choose
  // the owner. The board therefore admits no members until the backend has created it.
  const board = { id: randomUUID(), title, owner: response.locals['user'], members: [] };
  await list.insert(board);
  await createBoard(roomsUrl(), board);
  await list.addMember(board.id, board.owner);
  response.status(201).json({ id: board.id });
});

app.post('/api/boards/:id/viewers', ownerOnly, async (request, response) => {
  const user = request.body?.user;
  if (!USERS.includes(user)) {
    response.sendStatus(400);
    return;
  }
  await list.addMember(request.params.id, user);
  response.sendStatus(204);
});

app.post('/api/boards/:id/cards', ownerOnly, async (request, response) => {
  const title = request.body?.title;
  if (!isTitle(title)) {
    response.sendStatus(400);
    return;
  }
  await addCard(roomsUrl(), request.params.id, title);
  response.sendStatus(204);
});

app.delete('/api/boards/:id', ownerOnly, async (request, response) => {
  await list.remove(request.params.id);
  // This rejects after about 10 s of an outage. If you have a job queue, retry it there.
  await rooms.deleteRoom(roomIdOf(request.params.id));
  response.sendStatus(204);
});

export const server = createServer(app);
const host = () => `${HOST}:${(server.address() as AddressInfo).port}`;
const roomsUrl = () => `ws://${host()}/rooms`;

/** Returns the app's URL. */
export async function listen(): Promise<string> {
  await once(server.listen(PORT, HOST), 'listening');
  rooms.attach(server);
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.on(signal, () => rooms.close().then(() => process.exit()));
  }
  return `http://${host()}/`;
}

export { DATA_DIR };
