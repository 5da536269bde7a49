import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import * as Y from 'yjs';
import { decodeBody, encodeBody, REPLY, REQUEST } from '../../src/autosave/body.ts';
import { hasReached } from '../../src/base/update.ts';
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

test('Y60: a damaged body never throws, or returns a document that cannot be loaded', async () => {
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
  await fc.assert(fc.property(damage, isLoadable), { numRuns: 1000 });
});

test('Y60: typing does not turn a malformed document into one that cannot be loaded', () => {
  const hasEmptyStruct = Uint8Array.of(1, 1, 5, 0, 0, 0, 0);
  expect(mergeSave(hasEmptyStruct, encodeBody(REQUEST, requestOf(documentWith('a'))))).toBeNull();
});

test('Y60: a wrong argument or a damaged document throws, instead of blaming the request', () => {
  const body = encodeBody(REQUEST, requestOf(new Y.Doc()));
  expect(() => mergeSave(undefined as never, body)).toThrow(/stored must be a Uint8Array/);
  expect(() => mergeSave(null, 'text' as never)).toThrow(/body must be the request's raw bytes/);
  expect(() => mergeSave(stored.subarray(0, -3), body)).toThrow(
    expect.objectContaining({ code: 'storage-corrupt' }),
  );
});

describe('a poll', () => {
  const pollOf = (doc: Y.Doc) =>
    encodeBody(REQUEST, { stateVector: Y.encodeStateVector(doc), update: Uint8Array.of(0, 0) });

  /** The updates of two authors, the second of whom has seen the first, and deletes some of it. */
  function history(): Uint8Array[] {
    const updates: Uint8Array[] = [];
    const [first, second] = [new Y.Doc(), new Y.Doc()];
    first.on('update', (update) => updates.push(update));
    for (const word of ['one ', 'secret ', 'three ']) first.getText('text').insert(0, word);

    Y.applyUpdate(second, Y.encodeStateAsUpdate(first));
    second.on('update', (update) => updates.push(update));
    second.getText('text').insert(2, 'four');
    second.getText('text').delete(10, 6);
    return updates;
  }

  test('Y61: can be applied and has no deleted content, whatever update is stored', async () => {
    const updates = history();
    const isLikeLoading = (kept: Uint8Array[], seenCount: number, isLoaded: boolean) => {
      const [server, page] = [new Y.Doc(), new Y.Doc()];
      for (const update of updates.slice(0, seenCount)) Y.applyUpdate(page, update);
      const log = Y.mergeUpdates(kept);
      Y.applyUpdate(server, log);
      server.store.pendingStructs = null;
      server.store.pendingDs = null;

      const merged = mergeSave(isLoaded ? Y.encodeStateAsUpdate(server) : log, pollOf(page));
      const reply = decodeBody(REPLY, merged?.reply as Uint8Array);
      const wanted = Y.encodeStateAsUpdate(server, Y.encodeStateVector(page));
      expect(merged?.isChanged).toBe(false);
      if (isLoaded) {
        expect(reply.stateVector).toEqual(Y.encodeStateVector(server));
        expect(Y.decodeUpdate(reply.update).ds).toEqual(Y.decodeUpdate(wanted).ds);
      }
      expect(String.fromCharCode(...reply.update).includes('secret')).toBe(
        String.fromCharCode(...wanted).includes('secret'),
      );

      const seen = Y.encodeStateAsUpdate(page);
      expect([textOf(seen, wanted), textOf(seen, log)]).toContain(textOf(seen, reply.update));
      Y.applyUpdate(page, reply.update);
      expect(hasReached(page, Y.decodeStateVector(reply.stateVector))).toBe(true);
    };
    const inputs = [fc.subarray(updates), fc.nat(updates.length), fc.boolean()] as const;
    await fc.assert(fc.property(...inputs, isLikeLoading), { numRuns: 1000 });
  });

  test('Y61: does not confirm an edit that is missing from the stored update', () => {
    const updates = history();
    const page = new Y.Doc();
    for (const update of updates) Y.applyUpdate(page, update);

    const merged = mergeSave(Y.mergeUpdates(updates.slice(0, 3).toSpliced(1, 1)), pollOf(page));
    const { stateVector } = decodeBody(REPLY, merged?.reply as Uint8Array);
    expect([...Y.decodeStateVector(stateVector).values()]).toEqual(['one '.length]);
  });

  test('Y60: throws if the stored document parses, but cannot be loaded', () => {
    const followsItself = Uint8Array.of(1, 1, 5, 0, 0x84, 5, 0, 1, 97, 0);
    expect(() => mergeSave(followsItself, pollOf(new Y.Doc()))).toThrow(
      expect.objectContaining({ code: 'storage-corrupt' }),
    );
  });

  test('Y60: with a malformed state vector returns null', () => {
    const request = { stateVector: Uint8Array.of(1), update: Uint8Array.of(0, 0) };
    expect(mergeSave(stored, encodeBody(REQUEST, request))).toBeNull();
  });
});

describe('the size limit', () => {
  const MAX_BYTES = 16 * 2 ** 20;

  /** Stores a text of this length, and then sends an edit to it. */
  function save(length: number, edit: (text: Y.Text) => void) {
    const doc = documentWith('x'.repeat(length));
    const before = Y.encodeStateAsUpdate(doc);
    const stateVector = Y.encodeStateVector(doc);
    edit(doc.getText('text'));

    const request = { ...requestOf(doc), update: Y.encodeStateAsUpdate(doc, stateVector) };
    const merged = mergeSave(before, encodeBody(REQUEST, request));
    const receipt = decodeBody(REPLY, merged?.reply as Uint8Array).stateVector;
    return {
      isChanged: merged?.isChanged,
      isTooLarge: merged?.isTooLarge,
      length: textOf(merged?.stored).length,
      receipt: [...Y.decodeStateVector(receipt).values()],
    };
  }

  const paste = (length: number) => (text: Y.Text) => text.insert(0, 'y'.repeat(length));

  test('Y62: a document grows up to 16 MiB, and no receipt covers an edit beyond that', () => {
    const length = MAX_BYTES - 200;
    expect(save(length, paste(100))).toMatchObject({ isTooLarge: false, length: length + 100 });
    expect(save(length, paste(200))).toEqual({
      isChanged: false,
      isTooLarge: true,
      length,
      receipt: [length],
    });
  });

  test('Y62: a document that is already larger opens and shrinks, but does not grow', () => {
    const length = MAX_BYTES + 1000;
    const large = Y.encodeStateAsUpdate(documentWith('x'.repeat(length)));
    const opened = mergeSave(large, encodeBody(REQUEST, requestOf(new Y.Doc())));
    expect(opened?.isTooLarge).toBe(false);
    expect(textOf(decodeBody(REPLY, opened?.reply as Uint8Array).update)).toHaveLength(length);

    expect(save(length, paste(1))).toMatchObject({ isTooLarge: true, length });
    expect(save(length, (text) => text.delete(5, 100))).toMatchObject({
      isChanged: true,
      length: length - 100,
    });
  });
});
