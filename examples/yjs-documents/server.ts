import { Server } from '@hocuspocus/server';
import * as Y from 'yjs';
import { authorize, createApp, idOf } from './api.ts';
import { load, MAX_NOTE_BYTES, merge, save } from './database.ts';

const app = createApp((documentName) => server.hocuspocus.closeConnections(documentName));

const server: Server = new Server({
  port: Number(process.env['PORT'] ?? 3000),
  address: process.env['HOST'] ?? '127.0.0.1',
  quiet: true,
  websocketOptions: { maxPayload: 2 * MAX_NOTE_BYTES },
  async onAuthenticate({ token, requestParameters, documentName }) {
    await authorize(token, requestParameters, documentName);
  },
  async onLoadDocument({ documentName }) {
    return load(idOf(documentName));
  },
  // This runs before an edit is confirmed. If it throws, the edit stays in `notUploaded`.
  async beforeSync({ documentName, document, connection, type, payload }) {
    if (type === 0 || connection.readOnly) return; // 0 only asks for edits
    // Every connection sends a 1. A new version for that would make the other devices connect too.
    if (type === 1 && Y.snapshotContainsUpdate(Y.snapshot(document), payload)) return;
    save(idOf(documentName), payload);
  },
  // The document also has the edits that the server itself has made.
  async onStoreDocument({ documentName, document }) {
    merge(idOf(documentName), document);
  },
  async onRequest({ request, response }) {
    app(request, response);
    throw null; // tells Hocuspocus not to answer too
  },
});

await server.listen();
console.log(`Open this address in several tabs:\n\n  ${server.httpURL}/\n`);
