import { checkValue, DoyenError, type Rule } from '@doyen/core/internal';
import { equalFlat } from 'lib0/array';
import * as Y from 'yjs';
import { decodeBody, encodeBody, REPLY, REQUEST } from './body.ts';

/**
 * Merges a request from {@link autosave} into a stored document. It does no I/O and changes neither
 * argument, so it works with any framework and database.
 *
 * Lock the document from reading `stored` until the result is stored, or two saves could overwrite
 * each other. Reply only afterward, because pages then report `saved`.
 *
 * @param stored - The document as a Yjs update, or `null` for an empty one.
 * @param body - The request's raw body. A request that has none counts as malformed.
 * @returns `null` if the body is malformed, which deserves a 400. Otherwise:
 * - `stored` is the merged document, as a Yjs update. It has no deleted content, even if pages
 *   use `gc: false`.
 * - `isChanged` is whether the request has added anything, so that it has to be stored.
 * - `reply` is the body of the response.
 * @throws TypeError if an argument is not binary, as when a body was parsed as text or JSON.
 * @throws {@link DoyenError} `storage-corrupt` if `stored` is not a Yjs update.
 * @example
 * const merged = mergeSave(await read(id), await request.arrayBuffer());
 * if (!merged) return new Response(null, { status: 400 });
 * if (merged.isChanged) await write(id, merged.stored);
 * return new Response(merged.reply);
 */
export function mergeSave(
  stored: Uint8Array | null,
  body: Uint8Array | ArrayBuffer,
): { stored: Uint8Array; isChanged: boolean; reply: Uint8Array<ArrayBuffer> } | null {
  checkValue('stored', stored, STORED, 'mergeSave()');
  // Express leaves the body undefined if a client sends none, or another content type.
  if (body === undefined || body === null) return null;
  checkValue('body', body, BODY, 'mergeSave()');

  const doc = load(stored);
  const before = Y.encodeStateAsUpdate(doc);

  try {
    const { stateVector, update } = decodeBody(REQUEST, body);
    Y.applyUpdate(doc, update);
    // Edits that depend on others that are missing here would pile up unchecked. The receipt shows
    // that they were not stored, so their page sends them again, together with the missing ones.
    doc.store.pendingStructs = null;
    doc.store.pendingDs = null;

    const after = Y.encodeStateAsUpdate(doc);
    const isChanged = !equalFlat(before, after);
    // Yjs accepts some malformed updates, and then fails to load its own encoding of the result.
    if (isChanged) load(after);

    const reply = encodeBody(REPLY, {
      stateVector: Y.encodeStateVector(doc),
      update: Y.encodeStateAsUpdate(doc, stateVector),
    });
    return { stored: after, isChanged, reply };
  } catch {
    // The stored document was loaded above, so only the body can be at fault.
    return null;
  }
}

function load(stored: Uint8Array | null): Y.Doc {
  const doc = new Y.Doc();
  try {
    // In one of Node's shared buffers, a truncated document would be read past its end.
    if (stored) Y.applyUpdate(doc, new Uint8Array(stored));
  } catch (cause) {
    const message =
      'mergeSave(): stored is not a Yjs update. Pass the bytes that it has returned, or null for an empty document.';
    throw new DoyenError('storage-corrupt', message, { cause });
  }
  return doc;
}

/** Unlike `instanceof`, this also recognizes the bytes of another realm, such as a test's. */
function isA(name: string, value: unknown): boolean {
  return Object(value)[Symbol.toStringTag] === name;
}

const STORED: Rule = {
  expected: 'a Uint8Array, or null for an empty document',
  isMet: (value) => value === null || isA('Uint8Array', value),
};

const BODY: Rule = {
  expected: "the request's raw bytes, as a Uint8Array or an ArrayBuffer",
  isMet: (value) => isA('Uint8Array', value) || isA('ArrayBuffer', value),
};
