import { DatabaseSync } from 'node:sqlite';
import * as Y from 'yjs';

export type NoteId = readonly [owner: string, name: string];

export const MAX_NOTE_BYTES = 10_000_000;
const MAX_NOTES = 5000; // for each user
const MAX_DELETED_NOTES = 100_000;

// SQLite blocks the process while it waits for a lock, so it gives up soon, and the device retries.
export const db = new DatabaseSync('notes.sqlite', { timeout: 20 });
// A deleted note keeps its row, without a state, so that no device can bring it back.
db.exec(`PRAGMA journal_mode = WAL;
  CREATE TABLE IF NOT EXISTS notes (
    owner TEXT, name TEXT, state BLOB, version TEXT, PRIMARY KEY (owner, name));
  CREATE TABLE IF NOT EXISTS edits (owner TEXT, name TEXT, edit BLOB);
  CREATE INDEX IF NOT EXISTS edits_by_note ON edits (owner, name)`);

const NOTE = 'WHERE owner = ? AND name = ?';
const sizeOf = db.prepare(`SELECT length(state) AS bytes FROM notes ${NOTE}`);
const stateOf = db.prepare(`SELECT state FROM notes ${NOTE}`);
const touch = db.prepare(`UPDATE notes SET version = ? ${NOTE}`);
const write = db.prepare(`INSERT INTO notes VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE
  SET state = excluded.state, version = excluded.version WHERE state IS NOT NULL`);
const notesOf = db.prepare('SELECT name, version FROM notes WHERE owner = ?');
const countsOf = db.prepare(`SELECT total(state NOT NULL) AS kept, total(state IS NULL) AS deleted
  FROM notes WHERE owner = ?`);
const append = db.prepare('INSERT INTO edits VALUES (?, ?, ?)');
const editsOf = db.prepare(`SELECT edit FROM edits ${NOTE} ORDER BY rowid`);
const backlogOf = db.prepare(`SELECT count(*) AS count, total(length(edit)) AS bytes
  FROM edits ${NOTE}`);
const clear = db.prepare(`DELETE FROM edits ${NOTE}`);

export const isDeleted = (id: NoteId) => sizeOf.get(...id)?.['bytes'] === null;

export function list(owner: string) {
  const rows = notesOf.all(owner);
  const kept = rows.filter(({ version }) => version);
  return {
    versions: Object.fromEntries(kept.map(({ name, version }) => [name, version])),
    deleted: rows.filter(({ version }) => !version).map(({ name }) => name),
  };
}

/** Returns a note's state, together with its appended edits. */
export function load(id: NoteId) {
  const state = stateOf.get(...id)?.['state'] as Uint8Array | undefined;
  const edits = editsOf.all(...id).map(({ edit }) => edit as Uint8Array);
  return salvage(state ?? combine([]), edits);
}

/** Throws if an update is damaged, which may only show when the result is applied. */
function combine(updates: Uint8Array[]): Uint8Array {
  const doc = new Y.Doc();
  for (const update of updates) Y.applyUpdate(doc, update);
  const state = Y.encodeStateAsUpdate(doc);
  Y.applyUpdate(new Y.Doc(), state);
  return state;
}

/** Adds edits to a state. It skips damaged ones, or the note would never load again. */
function salvage(state: Uint8Array, edits: Uint8Array[]): Uint8Array {
  try {
    return edits.length > 0 ? combine([state, ...edits]) : state;
  } catch (error) {
    const half = edits.length >> 1;
    if (half > 0) return salvage(salvage(state, edits.slice(0, half)), edits.slice(half));
    console.error('Skipped a damaged edit.', error);
    return state;
  }
}

/** Stores an edit, or throws. Appending it is much faster than writing the whole note. */
export function save(id: NoteId, edit: Uint8Array) {
  Y.decodeUpdate(edit); // a malformed edit must not be stored
  transact(() => {
    const note = sizeOf.get(...id);
    if (note?.['bytes'] === null) throw new Error('The note is deleted.');
    if (!note && Number(countsOf.get(id[0])?.['kept']) >= MAX_NOTES) {
      throw new Error(`A user can have ${MAX_NOTES} notes.`);
    }

    const { count, bytes } = backlogOf.get(...id) as { count: number; bytes: number };
    const noteBytes = Number(note?.['bytes'] ?? 0);
    if (note && count < 1000 && noteBytes + bytes + edit.length <= MAX_NOTE_BYTES) {
      append.run(...id, edit);
      touch.run(crypto.randomUUID(), ...id);
      return;
    }

    // Merging drops deleted content, so a note that is too large can still shrink.
    const state = combine([load(id), edit]);
    if (state.length > Math.max(MAX_NOTE_BYTES, noteBytes)) {
      throw new Error(`A note can have ${MAX_NOTE_BYTES} bytes.`);
    }
    replace(id, state);
  });
}

/** Merges a document and the appended edits into the note's row. */
export function merge(id: NoteId, doc: Y.Doc) {
  transact(() => replace(id, combine([load(id), Y.encodeStateAsUpdate(doc)])));
}

export function remove(id: NoteId) {
  transact(() => {
    if (!sizeOf.get(...id) && Number(countsOf.get(id[0])?.['deleted']) >= MAX_DELETED_NOTES) {
      throw new Error('The user has deleted too many notes.');
    }
    replace(id, null);
  });
}

function replace(id: NoteId, state: Uint8Array | null) {
  write.run(...id, state, state && crypto.randomUUID());
  clear.run(...id);
}

function transact(change: () => void) {
  db.exec('BEGIN IMMEDIATE');
  try {
    change();
    db.exec('COMMIT');
  } finally {
    if (db.isTransaction) db.exec('ROLLBACK');
  }
}
