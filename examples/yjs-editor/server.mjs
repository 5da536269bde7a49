import fs from 'node:fs';
import { createServer } from 'node:http';
import { createSignalingServer } from '@doyen/signaling/node';
import express from 'express';
import { decodeAny, encodeAny } from 'lib0/buffer';
import * as Y from 'yjs';

function load(file) {
  const doc = new Y.Doc();
  if (fs.existsSync(file)) Y.applyUpdate(doc, fs.readFileSync(file));
  else doc.getText('text').insert(0, 'Untitled\n'); // if pages did this, each would add a title
  return doc;
}

function store(file, doc) {
  fs.mkdirSync('documents', { recursive: true });
  fs.writeFileSync(`${file}.new`, Y.encodeStateAsUpdate(doc), { flush: true });
  fs.renameSync(`${file}.new`, file); // a crash never leaves half a document
}

/** Merges a page's update, and returns the reply. Throws if the body is malformed. */
function merge(doc, body) {
  // In Node's shared buffers, a truncated body would be read past its end.
  const { update, stateVector } = decodeAny(new Uint8Array(body));
  if (!(update instanceof Uint8Array && stateVector instanceof Uint8Array)) {
    throw new TypeError('Expected update and stateVector to be byte arrays');
  }

  Y.applyUpdate(doc, update);
  Y.applyUpdate(new Y.Doc(), Y.encodeStateAsUpdate(doc)); // never store what cannot be loaded
  return encodeAny({
    update: Y.encodeStateAsUpdate(doc, stateVector),
    receipt: Y.encodeSnapshot(Y.snapshot(doc)),
  });
}

const app = express();
const readBody = express.raw({ limit: '4mb', inflate: false });
app.use(express.static('dist'));

// Anyone can create a document, and its link grants access. Check your login here.
app.post(/^\/documents\/([0-9a-f]{64})$/, readBody, (request, response) => {
  const file = `documents/${request.params[0]}`;

  // With an await between load() and store(), two saves could overwrite each other.
  const doc = load(file);
  let reply;
  try {
    reply = merge(doc, request.body);
  } catch {
    response.sendStatus(400);
    return;
  }
  store(file, doc);
  response.send(reply);
});

const port = process.env.PORT ?? 3000;
const server = createServer(app);
createSignalingServer().attach(server);
server.listen(port, () => console.log(`Open http://localhost:${port}/ and share its link.`));
