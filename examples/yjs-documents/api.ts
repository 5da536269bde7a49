import express, { type Express, type Request } from 'express';
import { accounts, userOf } from './accounts.ts';
import { isDeleted, list, type NoteId, remove } from './database.ts';

const fail = (status: number, message: string) => Object.assign(new Error(message), { status });

/** An old tab can hold one user's notes and send the next user's token. */
async function authenticate(token: string | undefined, user: unknown) {
  const login = token && (await userOf(token));
  if (!login || login !== user) throw fail(401, 'Wrong login');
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
export async function authorize(token: string | undefined, user: unknown, documentName: string) {
  const id = idOf(documentName);
  if (id[0] !== (await authenticate(token, user))) throw fail(403, 'Not your note');
  if (isDeleted(id)) throw fail(410, 'Deleted');
}

/** Serves the page, the login and the list of notes. */
export function createApp(onDelete: (documentName: string) => void): Express {
  const ownerOf = (request: Request) =>
    authenticate(request.get('authorization')?.replace('Bearer ', ''), request.query['user']);

  // In any other environment, Express sends stack traces to its clients.
  const app = express().set('env', 'production').use(express.static('dist'), accounts);

  app.get('/api/notes', async (request, response) => {
    response.json(list(await ownerOf(request)));
  });

  app.delete('/api/notes/:name', async (request, response) => {
    const documentName = `${await ownerOf(request)}/${request.params.name}`;
    remove(idOf(documentName));
    onDelete(documentName);
    response.sendStatus(204);
  });
  return app;
}
