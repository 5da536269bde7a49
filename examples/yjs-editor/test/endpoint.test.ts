import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import * as Y from 'yjs';
import { encodeBody, REQUEST } from '../../../packages/yjs/src/autosave/body.ts';
import { Server } from './server.ts';

const ID = 'a'.repeat(64);
let server: Server;

beforeAll(async () => {
  server = await Server.start();
  return () => server.close();
});

async function post(body: Uint8Array, { id = ID, type = 'application/octet-stream' } = {}) {
  const headers = { 'content-type': type, authorization: `Bearer ${id}` };
  const init = { method: 'POST', headers, body: new Uint8Array(body) };
  const response = await fetch(`${server.origin}/documents`, init);
  await response.arrayBuffer();
  return response.status;
}

function edit(text: string) {
  const doc = new Y.Doc();
  doc.getText('text').insert(0, text);
  const stateVector = Y.encodeStateVector(doc);
  return encodeBody(REQUEST, { stateVector, update: Y.encodeStateAsUpdate(doc) });
}

const files = () =>
  readdirSync(server.documents).map((name) => [
    name,
    readFileSync(path.join(server.documents, name), 'hex'),
  ]);

test('saves that arrive together are all kept, under one title', async () => {
  const letters = [...'123456789'];
  await Promise.all(letters.map((letter) => post(edit(letter))));
  const [text = ''] = server.texts;
  expect([...text.replace('Untitled\n', '')].sort()).toEqual(letters);
});

test('a new document keeps its one title, although loading it changes nothing', async () => {
  const id = 'c'.repeat(64);
  const read = () => readFileSync(path.join(server.documents, id), 'hex');
  await post(edit(''), { id });
  const first = read();
  await post(edit(''), { id });
  expect(read()).toBe(first);
});

test('a bad request gets a 4xx, and changes nothing', async () => {
  expect(await post(edit('Hello'))).toBe(200);
  const before = files();

  const body = edit('more');
  const malformed = [new Uint8Array(), body.slice(0, -1), new TextEncoder().encode('{}')];
  for (const id of [ID, 'b'.repeat(64)]) {
    for (const bytes of malformed) expect(await post(bytes, { id }), String(bytes)).toBe(400);
  }

  expect(await post(body, { type: 'text/plain' })).toBe(400);
  expect(await post(new Uint8Array(5 * 1024 * 1024))).toBe(413);
  for (const id of [`../${ID}`, `${ID}/../x`, `${ID}.new`, `${ID}%0A`, 'a', '']) {
    expect(await post(body, { id }), id).toBe(401);
  }
  expect(files()).toEqual(before);
});

test('a document stops growing at 16 MiB with a 413, and can still be loaded', async () => {
  const id = 'd'.repeat(64);
  const paste = () => post(edit('x'.repeat(3.5 * 2 ** 20)), { id });
  const size = () => readFileSync(path.join(server.documents, id)).length;
  for (let count = 0; count < 4; count += 1) expect(await paste()).toBe(200);

  const before = size();
  expect([await paste(), size()]).toEqual([413, before]);
  expect(await post(edit(''), { id })).toBe(200);
});
