import { DoyenError } from '@doyen/core/internal';
import * as Y from 'yjs';
import { keepRedundantFormatting } from '../formatting.ts';
import { damaged, failedTo } from '../storage-errors.ts';
import type { DocumentStore } from '../store.ts';

/** Implements `read()`. */
export async function readCopy(store: DocumentStore, name: string): Promise<Y.Doc | undefined> {
  const { copies, edits, exists } = await fromDisk(store, 'read()', store.read(name));
  if (!exists) return undefined;

  const doc = new Y.Doc();
  keepRedundantFormatting(doc);
  try {
    const applyRows = () => [...copies, ...edits].map(({ update }) => Y.applyUpdate(doc, update));
    Y.transact(doc, applyRows, null, false);
    return doc;
  } catch (cause) {
    // An export that lacked part of a document would pass for a whole one.
    throw new DoyenError('storage-corrupt', `read(): ${damaged(name)}`, { cause });
  }
}

/** Gives a failure its code, and returns nothing of a user who has logged out meanwhile. */
export async function fromDisk<Result>(
  store: DocumentStore,
  operation: string,
  reading: Promise<Result>,
): Promise<Result> {
  const [outcome] = await Promise.allSettled([reading]);
  if (store.isForgotten) throw forgottenError(operation);
  if (outcome.status === 'fulfilled') return outcome.value;

  const cause: unknown = outcome.reason;
  throw new DoyenError('storage-failed', `${operation}: ${failedTo('read', cause)}`, { cause });
}

export function forgottenError(operation: string): DoyenError {
  const message = `${operation}: a tab has called forget() for this user. Call reopen() after their next login.`;
  return new DoyenError('left', message);
}
