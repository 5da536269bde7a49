import { IndexeddbPersistence } from 'y-indexeddb';
import * as Y from 'yjs';
import { notesOf } from './notes.ts';

/** Until then, a tab of your previous release may still write to its database. */
const KEEP_MS = 30 * 24 * 60 * 60 * 1000;

/** Imports a user's y-indexeddb databases, and returns the names of those that it could read. */
export async function importOldCopies(user: string) {
  const prefix = `${encodeURIComponent(user)}/`; // your old names: only this user's may match
  const imported: string[] = [];

  for (const { name: database } of (await indexedDB.databases?.()) ?? []) {
    if (!database?.startsWith(prefix)) continue;
    const old = new IndexeddbPersistence(database, new Y.Doc());
    try {
      await importCopy(user, database.slice(prefix.length), old);
      imported.push(database);
    } catch (error) {
      console.error(`Cannot import ${database}, so it is kept.`, error);
    }
    old.doc.destroy();
  }
  return imported;
}

async function importCopy(user: string, name: string, old: IndexeddbPersistence) {
  // y-indexeddb reports no errors, so a damaged database would keep this waiting.
  await new Promise((resolve, reject) => {
    void old.whenSynced.then(resolve);
    setTimeout(reject, 10_000, new Error('It did not load.'));
  });
  const update = Y.encodeStateAsUpdate(old.doc);

  const notes = notesOf(user);
  const { doc, whenLoaded } = notes.open(name);
  await whenLoaded;
  const wasStored = Y.snapshotContainsUpdate(Y.snapshot(doc), update);
  Y.applyUpdate(doc, update); // stored and uploaded like any other edit
  doc.destroy();

  // Delete the old copy only on a later visit, which has found all of it in the new one.
  const importedAt = await old.get('importedAt');
  if (!wasStored || !importedAt) await old.set('importedAt', Date.now());
  else if (Date.now() - Number(importedAt) > KEEP_MS && !notes.getSnapshot().storageError) {
    await old.clearData();
  }
}
