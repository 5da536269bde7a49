import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { encodeAny } from 'lib0/buffer';
import { beforeAll, expect, test } from 'vitest';
import * as Y from 'yjs';
import { Server } from './server.ts';

const ID = 'a'.repeat(64);
let server: Server;

beforeAll(async () => {
  server = await Server.start();
  return () => server.close();
});

async function post(body: Uint8Array, { id = ID, type = 'application/octet-stream' } = {}) {
  const init = { method: 'POST', headers: { 'content-type': type }, body: new Uint8Array(body) };
  const response = await fetch(`${server.origin}/documents/${id}`, init);
  await response.arrayBuffer();
  return response.status;
}

function edit(text: string) {
  const doc = new Y.Doc();
  doc.getText('text').insert(0, text);
  return { update: Y.encodeStateAsUpdate(doc), stateVector: Y.encodeStateVector(doc) };
}

const files = () =>
  readdirSync(server.documents).map((name) => [
    name,
    readFileSync(path.join(server.documents, name), 'hex'),
  ]);

test('saves that arrive together are all kept, under one title', async () => {
  const letters = [...'123456789'];
  await Promise.all(letters.map((letter) => post(encodeAny(edit(letter)))));
  const [text = ''] = server.texts;
  expect([...text.replace('Untitled\n', '')].sort()).toEqual(letters);
});

test('a bad request gets a 4xx, and changes nothing', async () => {
  expect(await post(encodeAny(edit('Hello')))).toBe(200);
  const before = files();

  const { update, stateVector } = edit('more');
  const body = encodeAny({ update, stateVector });
  const prefixesOf = (bytes: Uint8Array) => [...bytes.keys()].map((end) => bytes.slice(0, end));
  const malformed = [
    ...prefixesOf(body),
    ...prefixesOf(update).map((part) => encodeAny({ update: part, stateVector })),
    ...prefixesOf(stateVector).map((part) => encodeAny({ update, stateVector: part })),
    ...[null, 7, 'text', [], {}, { update }, { update: [0, 0], stateVector }].map(encodeAny),
    // Yjs applies this struct of length zero, but cannot load the result.
    encodeAny({ update: Uint8Array.of(1, 1, 5, 0, 0, 0, 0), stateVector }),
    new TextEncoder().encode('{"update":"text"}'),
  ];
  for (const id of [ID, 'b'.repeat(64)]) {
    for (const bytes of malformed) expect(await post(bytes, { id }), String(bytes)).toBe(400);
  }

  expect(await post(body, { type: 'text/plain' })).toBe(400);
  expect(await post(new Uint8Array(5 * 1024 * 1024))).toBe(413);
  for (const id of [`..%2F${ID}`, `${ID}%2F..%2Fx`, `${ID}.new`, `${ID}%0A`, 'a']) {
    expect(await post(body, { id }), id).toBe(404);
  }
  expect(files()).toEqual(before);
});
