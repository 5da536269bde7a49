import fs from 'node:fs';
import { createServer } from 'node:http';
import { createSignalingServer } from '@doyen/signaling/node';
import { mergeSave } from '@doyen/yjs';
import express from 'express';
import * as Y from 'yjs';

function untitled() {
  const doc = new Y.Doc();
  doc.getText('text').insert(0, 'Untitled\n'); // if pages did this, each would add a title
  return Y.encodeStateAsUpdate(doc);
}

function store(file, bytes) {
  fs.mkdirSync('documents', { recursive: true });
  fs.writeFileSync(`${file}.new`, bytes, { flush: true });
  fs.renameSync(`${file}.new`, file); // a crash never leaves half a document
}

const app = express();
const readBody = express.raw({ limit: '4mb', inflate: false });
app.use(express.static('dist'));

// Anyone can create a document, and its link grants access. Check your login here.
app.post('/documents', readBody, (request, response) => {
  const id = request.get('authorization')?.match(/^Bearer ([0-9a-f]{64})$/)?.[1];
  if (!id) return response.sendStatus(401);

  // With an await between reading and storing, two saves could overwrite each other.
  const file = `documents/${id}`;
  const isNew = !fs.existsSync(file);
  const merged = mergeSave(isNew ? untitled() : fs.readFileSync(file), request.body);
  if (!merged) return response.sendStatus(400);
  if (merged.isTooLarge) return response.sendStatus(413); // it would grow past 16 MiB

  if (isNew || merged.isChanged) store(file, merged.stored); // a new title must be stored too
  response.send(merged.reply);
});

const { PORT = 3000, STUN } = process.env; // outside a private network, set STUN=stun:…
const server = createServer(app);
createSignalingServer(STUN ? { iceServers: [{ urls: STUN }] } : {}).attach(server);
server.listen(PORT, () => console.log(`Open http://localhost:${PORT}/ and share its link.`));
