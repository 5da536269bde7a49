import express, { type Express, type Request } from 'express';
import { accounts, userOf } from './accounts.ts';
import { isDeleted, list, type NoteId, remove } from './database.ts';

/** The page gets the reason from `refusalOf()`. */
const fail = (status: number, reason: string) =>
  Object.assign(new Error(reason), { status, reason });

/** An old tab can hold one user's notes and send the next user's token. */
async function authenticate(token: string | undefined, user: unknown) {
  const login = token && (await userOf(token));
  if (!login || login !== user) throw fail(401, 'logged-out');
  return encodeURIComponent(login);
}

/** A document's name is its owner's id and the note's name, with a slash between them. */
export function idOf(documentName: string): NoteId {
  const [owner = '', ...rest] = documentName.split('/');
  const name = rest.join('/');
  if (name.includes('\0')) throw fail(400, 'Invalid name. Is @hocuspocus/server version 4?');
  if (!name || name.length > 200) throw fail(400, 'A name has 1 to 200 characters.');
  return [owner, name];
}

/** Throws unless this login may sync the document. */
export async function authorize(
  token: string | undefined,
  query: URLSearchParams,
  documentName: string,
) {
  const id = idOf(documentName);
  const user = await authenticate(token, query.get('user'));
  if (id[0] !== user) throw fail(403, 'forbidden');
  if (isDeleted(id)) throw fail(410, 'deleted');
}

/** Serves the page, the login and the list of notes. */
export function createApp(disconnect: (documentName: string) => void): Express {
  const ownerOf = (request: Request) =>
    authenticate(request.get('authorization')?.replace('Bearer ', ''), request.query['user']);

  // In any other environment, Express sends stack traces to its clients.
  const app = express().set('env', 'production').use(express.static('dist'), accounts);

  app.get('/api/notes', async (request, response) => {
    response.json(list(await ownerOf(request)));
  });

  // A path cannot hold a name such as `..`, so that can also be in the query.
  app.delete('/api/notes{/:name}', async (request, response) => {
    const name = request.params.name ?? request.query['name'] ?? '';
    const documentName = `${await ownerOf(request)}/${name}`;
    remove(idOf(documentName));
    disconnect(documentName);
    response.sendStatus(204);
  });
  return app;
}
