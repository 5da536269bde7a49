import fc from 'fast-check';
import { expect, test } from 'vitest';
import * as Y from 'yjs';
import { decodeBody, encodeBody, REPLY, REQUEST } from '../../src/autosave/body.ts';
import { mergeSave } from '../../src/index.ts';
import { documentWith } from './office.ts';

const stored = Y.encodeStateAsUpdate(documentWith('stored'));

function requestOf(doc: Y.Doc) {
  return { stateVector: Y.encodeStateVector(doc), update: Y.encodeStateAsUpdate(doc) };
}

function textOf(...updates: (Uint8Array | undefined)[]): string {
  const doc = new Y.Doc();
  for (const update of updates) Y.applyUpdate(doc, update as Uint8Array);
  return doc.getText('text').toString();
}

test('Y60: merges a request, and replies with what its sender lacks', () => {
  const request = requestOf(documentWith('new'));
  const body = encodeBody(REQUEST, request);
  const copies = [stored.slice(), body.slice()];

  const merged = mergeSave(stored, body.slice().buffer);
  expect(textOf(merged?.stored)).toBeOneOf(['storednew', 'newstored']);
  expect(textOf(decodeBody(REPLY, merged?.reply as Uint8Array).update)).toBe('stored');
  expect([merged?.isChanged, stored, body]).toEqual([true, ...copies]);

  expect(mergeSave(merged?.stored as Uint8Array, body)?.isChanged).toBe(false);
});

test('Y60: a deletion alone is a change, and loading is not', () => {
  const doc = new Y.Doc();
  expect(mergeSave(null, encodeBody(REQUEST, requestOf(doc)))?.isChanged).toBe(false);

  Y.applyUpdate(doc, stored);
  doc.getText('text').delete(0, 1);
  const merged = mergeSave(Buffer.from(stored), Buffer.from(encodeBody(REQUEST, requestOf(doc))));
  expect([merged?.isChanged, textOf(merged?.stored)]).toEqual([true, 'tored']);
});

test('Y60: does not keep edits that depend on ones that it lacks', () => {
  const doc = documentWith('first');
  const before = Y.encodeStateVector(doc);
  doc.getText('text').insert(5, 'second');
  doc.getText('text').delete(0, 1);

  const request = { ...requestOf(doc), update: Y.encodeStateAsUpdate(doc, before) };
  expect(mergeSave(stored, encodeBody(REQUEST, request))).toMatchObject({ isChanged: false });
});

test('Y60: a truncated or malformed body returns null', () => {
  const { update, stateVector } = requestOf(documentWith('new'));
  const body = encodeBody(REQUEST, { update, stateVector });
  // Each is a view, so the rest of the bytes follow it in memory.
  const prefixesOf = (bytes: Uint8Array) => [...bytes.keys()].map((end) => bytes.subarray(0, end));

  const malformed = [
    ...prefixesOf(body),
    ...prefixesOf(update).map((part) => encodeBody(REQUEST, { update: part, stateVector })),
    ...prefixesOf(stateVector).map((part) => encodeBody(REQUEST, { update, stateVector: part })),
    Uint8Array.of(...body, 0),
    encodeBody(REPLY, { update, stateVector }),
    // Yjs applies this struct of length zero, but cannot load the result.
    encodeBody(REQUEST, { update: Uint8Array.of(1, 1, 5, 0, 0, 0, 0), stateVector }),
    new TextEncoder().encode('{"update":"text"}'),
    undefined as never,
  ];
  for (const bytes of malformed) expect(mergeSave(stored, bytes), String(bytes)).toBeNull();
});

test('Y60: a damaged body never throws, or returns a document that cannot be loaded', () => {
  const doc = documentWith('some text');
  doc.getText('text').delete(2, 2);
  doc.getMap('map').set('list', Y.Array.from([1, 'two']));
  const body = encodeBody(REQUEST, requestOf(doc));
  const damage = fc.array(fc.tuple(fc.nat(body.length - 1), fc.nat(255)), { maxLength: 3 });

  const isLoadable = (changes: [number, number][]) => {
    const damaged = body.slice();
    for (const [at, byte] of changes) damaged[at] = byte;
    const merged = mergeSave(stored, damaged);
    if (merged) expect(mergeSave(merged.stored, body)).not.toBeUndefined();
  };
  fc.assert(fc.property(damage, isLoadable), { numRuns: 1000 });
});

test('Y60: a wrong argument or a damaged document throws, instead of blaming the request', () => {
  const body = encodeBody(REQUEST, requestOf(new Y.Doc()));
  expect(() => mergeSave(undefined as never, body)).toThrow(/stored must be a Uint8Array/);
  expect(() => mergeSave(null, 'text' as never)).toThrow(/body must be the request's raw bytes/);
  expect(() => mergeSave(stored.subarray(0, -3), body)).toThrow(
    expect.objectContaining({ code: 'storage-corrupt' }),
  );
});
