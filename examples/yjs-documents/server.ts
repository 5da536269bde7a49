import { DatabaseSync } from 'node:sqlite';
import { setTimeout as sleep } from 'node:timers/promises';
import { Server } from '@hocuspocus/server';
import express, { type Request } from 'express';
import * as Y from 'yjs';
import { accounts, userOf } from './accounts.ts';

// A deleted note keeps its row, without a state, so that no device can bring it back.
const db = new DatabaseSync('notes.sqlite', { timeout: 1000 });
db.exec(`CREATE TABLE IF NOT EXISTS notes (
  owner TEXT, name TEXT, state BLOB, version TEXT, PRIMARY KEY (owner, name))`);
const find = db.prepare('SELECT state FROM notes WHERE owner = ? AND name = ?');
const list = db.prepare('SELECT name, version FROM notes WHERE owner = ?');
const write = db.prepare(`INSERT INTO notes VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE
  SET state = excluded.state, version = excluded.version WHERE state IS NOT NULL`);

/** An old tab can hold one user's notes and send the next user's token. */
async function authenticate(token: string | undefined, user: unknown) {
  const login = token && (await userOf(token));
  if (!login || login !== user) throw Object.assign(new Error('Wrong login'), { status: 401 });
  return encodeURIComponent(login);
}

function split(documentName: string) {
  const [owner = '', ...rest] = documentName.split('/');
  return [owner, rest.join('/')] as const;
}

const ownerOf = (request: Request) =>
  authenticate(request.get('authorization')?.replace('Bearer ', ''), request.query['user']);

// In any other environment, Express sends stack traces to its clients.
const app = express().set('env', 'production').use(express.static('dist'), accounts);

app.get('/api/notes', async (request, response) => {
  const rows = list.all(await ownerOf(request));
  const kept = rows.filter(({ version }) => version);
  response.json({
    versions: Object.fromEntries(kept.map(({ name, version }) => [name, version])),
    deleted: rows.filter(({ version }) => !version).map(({ name }) => name),
  });
});

app.delete('/api/notes/:name', async (request, response) => {
  const owner = await ownerOf(request);
  write.run(owner, request.params.name, null, null);
  server.hocuspocus.closeConnections(`${owner}/${request.params.name}`);
  response.sendStatus(204);
});

const server = new Server({
  port: Number(process.env['PORT'] ?? 3000),
  address: process.env['HOST'] ?? '127.0.0.1',
  quiet: true,
  debounce: 100,
  maxDebounce: 500, // devices already count an edit as uploaded
  async onAuthenticate({ token, requestParameters, documentName }) {
    const user = await authenticate(token, requestParameters.get('user'));
    const [owner, name] = split(documentName);
    if (owner !== user || !name) throw new Error('Not your note');
    if (find.get(owner, name)?.['state'] === null) throw new Error('Deleted');
  },
  async onLoadDocument({ documentName }) {
    return find.get(...split(documentName))?.['state'];
  },
  async onStoreDocument({ documentName, document }) {
    // Hocuspocus does not retry, and a device that has logged out has no copy.
    for (;;) {
      try {
        write.run(...split(documentName), Y.encodeStateAsUpdate(document), crypto.randomUUID());
        return;
      } catch (error) {
        console.error(error);
        await sleep(5000);
      }
    }
  },
  async onRequest({ request, response }) {
    app(request, response);
    throw null; // tells Hocuspocus not to answer too
  },
});

await server.listen();
console.log(`Open this address in several tabs:\n\n  ${server.httpURL}/\n`);
