import { DatabaseSync } from 'node:sqlite';
import * as Y from 'yjs';
import { load, save } from './database.ts';

const [file = '', owner = '', name = ''] = process.argv.slice(2);
const where = 'WHERE owner = ?1 AND name = ?2';
const rows = new DatabaseSync(file, { readOnly: true })
  .prepare(
    `SELECT state FROM notes ${where} AND state NOT NULL UNION ALL SELECT edit FROM edits ${where}`,
  )
  .all(owner, name);
if (rows.length === 0) throw new Error(`${file} has no note ${owner}/${name}.`);

const doc = new Y.Doc();
for (const { state } of rows) Y.applyUpdate(doc, state as Uint8Array);

// Undoing all later changes is a new edit, which every device accepts like any other.
const current = load([owner, name]);
const undoManager = new Y.UndoManager(doc.getXmlFragment('default'));
Y.applyUpdate(doc, current);
undoManager.undo();
save([owner, name], Y.encodeStateAsUpdate(doc, Y.encodeStateVectorFromUpdate(current)));
console.log(`Restored ${owner}/${name}.`);
