import type { IncomingMessage } from 'node:http';
import { docs, getYDoc, setPersistence, setupWSConnection } from '@y/websocket-server/utils';
import { parseCookie } from 'cookie';
import * as decoding from 'lib0/decoding';
import { type WebSocket, WebSocketServer } from 'ws';
import * as Y from 'yjs';
import { authorize, createApp, idOf } from './api.ts';
import { load, MAX_NOTE_BYTES, save } from './database.ts';

// With a persistence, a document leaves the memory when its last socket closes. This one does
// nothing, because the server would wait for neither its load nor its write.
setPersistence({ provider: null, bindState: () => undefined, writeState: async () => undefined });

const sockets = new WebSocketServer({ noServer: true, maxPayload: 2 * MAX_NOTE_BYTES });
const app = createApp((documentName) => {
  for (const socket of docs.get(documentName)?.conns.keys() ?? [])
    (socket as WebSocket).close(4410, 'deleted');
});

async function admit({ url = '', headers }: IncomingMessage) {
  // Another site's page can send the cookie too.
  if (URL.parse(headers.origin ?? '')?.host !== headers.host) throw new Error('Wrong origin');
  const { pathname, searchParams } = new URL(url, 'http://server');
  const [, owner, name = ''] = pathname.split('/');
  const documentName = `${owner}/${decodeURIComponent(name)}`;

  const { token } = parseCookie(headers.cookie ?? '');
  await authorize(token, searchParams, documentName);
  return { documentName, state: await load(idOf(documentName)) };
}

/** Stores a sync message's edit. A step of 0 only asks, and every connection sends a 1. */
function store(documentName: string, message: ArrayBuffer) {
  const decoder = decoding.createDecoder(new Uint8Array(message));
  const step = decoding.readVarUint(decoder) === 0 ? decoding.readVarUint(decoder) : 0;
  if (step === 0) return;
  const edit = decoding.readVarUint8Array(decoder);
  if (step === 1 && Y.snapshotContainsUpdate(Y.snapshot(getYDoc(documentName)), edit)) return;
  save(idOf(documentName), edit);
}

const [port, host] = [Number(process.env['PORT'] ?? 3000), process.env['HOST'] ?? '127.0.0.1'];
const server = app.listen(port, host, (error) => {
  if (error) throw error;
  console.log(`Open this address in several tabs:\n\n  http://${host}:${port}/\n`);
});

server.on('upgrade', async (request, socket, head) => {
  socket.on('error', console.error);
  const admission = await admit(request).catch((error: Error & { reason?: string }) => error);

  sockets.handleUpgrade(request, socket, head, (connection) => {
    connection.on('error', console.error);
    if (admission instanceof Error) {
      console.error(admission);
      return connection.close(4403, admission.reason);
    }

    const guard = (act: () => void) => {
      try {
        if (connection.readyState === connection.OPEN) act();
      } catch (error) {
        console.error(error);
        connection.close(4409);
      }
    };

    const { documentName, state } = admission;
    guard(() => {
      Y.applyUpdate(getYDoc(documentName), state);
      setupWSConnection(connection, request, { docName: documentName });
    });

    // The server confirms an edit as soon as it gets one, so it must get only stored ones.
    const [confirm] = connection.listeners('message');
    connection.removeAllListeners('message').on('message', (message: ArrayBuffer) => {
      guard(() => {
        store(documentName, message);
        confirm?.(message);
      });
    });
  });
});
