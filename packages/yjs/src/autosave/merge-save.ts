import { checkValue, DoyenError, type Rule } from '@doyen/core/internal';
import { equalFlat } from 'lib0/array';
import * as Y from 'yjs';
import { editsOf, isEmpty } from '../base/edits.ts';
import { answerPoll } from './answer-poll.ts';
import { type Body, decodeBody, encodeBody, REPLY, REQUEST } from './body.ts';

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
 * - `isTooLarge` is whether its edits were left out, because they would have grown the document
 *   past 16 MiB. That deserves a 413. A larger document can still be loaded, and can shrink.
 * - `reply` is the body of the response.
 * @throws TypeError if an argument is not binary, as when a body was parsed as text or JSON.
 * @throws {@link DoyenError} `storage-corrupt` if `stored` is not a Yjs update.
 * @example
 * const merged = mergeSave(await read(id), await request.arrayBuffer());
 * if (!merged) return new Response(null, { status: 400 });
 * if (merged.isTooLarge) return new Response(null, { status: 413 });
 * if (merged.isChanged) await write(id, merged.stored);
 * return new Response(merged.reply);
 */
export function mergeSave(
  stored: Uint8Array | null,
  body: Uint8Array | ArrayBuffer,
): {
  stored: Uint8Array;
  isChanged: boolean;
  isTooLarge: boolean;
  reply: Uint8Array<ArrayBuffer>;
} | null {
  checkValue('stored', stored, STORED, 'mergeSave()');
  // Express leaves the body undefined if a client sends none, or another content type.
  if (body === undefined || body === null) return null;
  checkValue('body', body, BODY, 'mergeSave()');

  // In one of Node's shared buffers, a truncated document would be read past its end.
  const before = new Uint8Array(stored ?? NO_EDITS);
  try {
    const request = decodeBody(REQUEST, body);
    const merged = merge(before, request);
    const { after, isChanged, reply } = merged ?? read(before, request.stateVector);
    return { stored: after, isChanged, isTooLarge: !merged, reply: encodeBody(REPLY, reply) };
  } catch {
    // If the stored document loads, only the body can be at fault.
    checkStored(before);
    return null;
  }
}

interface Outcome {
  readonly after: Uint8Array;
  readonly isChanged: boolean;
  readonly reply: Body;
}

/** Returns `undefined` if the document would grow past its limit. */
function merge(before: Uint8Array, { stateVector, update }: Body): Outcome | undefined {
  if (equalFlat(update, NO_EDITS)) return read(before, stateVector);

  const doc = load(before);
  let isChanged = false;
  doc.on('afterTransaction', (transaction) => {
    isChanged ||= !isEmpty(editsOf(transaction));
  });
  Y.applyUpdate(doc, update);
  dropPending(doc);

  const after = Y.encodeStateAsUpdate(doc);
  if (isChanged && after.length > Math.max(before.length, MAX_STORED_BYTES)) return undefined;
  // Yjs accepts some malformed updates, and then fails to load its own encoding of the result.
  if (!equalFlat(before, after) && !isTyping(update, doc)) load(after);
  return { after, isChanged, reply: replyOf(doc, stateVector) };
}

/**
 * Whether an update only inserts text and deletes, and has left no struct empty. Yjs has found
 * everything that such an update refers to, so the result needs no second load, which would take
 * nearly half of a save's time (Y61).
 */
function isTyping(update: Uint8Array, { store }: Y.Doc): boolean {
  const isText = (struct: Y.AbstractStruct) =>
    struct instanceof Y.Item &&
    struct.content instanceof Y.ContentString &&
    Number.isSafeInteger(struct.id.client);

  return (
    Y.decodeUpdate(update).structs.every(isText) &&
    [...store.clients.values()].every((structs) => structs.every(({ length }) => length > 0))
  );
}

function read(stored: Uint8Array, stateVector: Uint8Array): Outcome {
  const reply = answerPoll(stored, stateVector);
  if (reply) return { after: stored, isChanged: false, reply };

  const doc = load(stored);
  dropPending(doc);
  return { after: Y.encodeStateAsUpdate(doc), isChanged: false, reply: replyOf(doc, stateVector) };
}

function replyOf(doc: Y.Doc, stateVector: Uint8Array): Body {
  return { stateVector: Y.encodeStateVector(doc), update: Y.encodeStateAsUpdate(doc, stateVector) };
}

function load(stored: Uint8Array): Y.Doc {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, stored);
  return doc;
}

/**
 * Edits that depend on others that are missing here would pile up unchecked. The receipt shows that
 * they were not stored, so their page sends them again, together with the missing ones.
 */
function dropPending({ store }: Y.Doc): void {
  store.pendingStructs = null;
  store.pendingDs = null;
}

function checkStored(stored: Uint8Array): void {
  try {
    load(stored);
  } catch (cause) {
    const message =
      'mergeSave(): stored is not a Yjs update. Pass the bytes that it has returned, or null for an empty document.';
    throw new DoyenError('storage-corrupt', message, { cause });
  }
}

const NO_EDITS = Uint8Array.of(0, 0);
/** Every save loads the whole document, and members cannot send each other a larger one. */
const MAX_STORED_BYTES = 16 * 2 ** 20;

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
