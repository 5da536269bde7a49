import { DatabaseSync } from 'node:sqlite';
import * as Y from 'yjs';
import { isDeleted, load, save } from './database.ts';

const [file = '', owner = '', name = ''] = process.argv.slice(2);
const rowsOf = new DatabaseSync(file, { readOnly: true }).prepare(`
  SELECT state FROM notes WHERE owner = ?1 AND name = ?2 AND state NOT NULL
  UNION ALL SELECT edit FROM edits WHERE owner = ?1 AND name = ?2`);

function readBackup(name: string) {
  const doc = new Y.Doc();
  for (const { state } of rowsOf.all(owner, name)) Y.applyUpdate(doc, state as Uint8Array);
  return doc;
}

const titles = readBackup('list').getMap('titles');
const doc = readBackup(name);

if (!titles.has(name) || doc.store.clients.size === 0) {
  console.error(`Pass the name of a note that ${owner} has in ${file}:`, titles.toJSON());
  process.exitCode = 1;
} else if (isDeleted([owner, name])) {
  const [list, newName] = [new Y.Doc(), crypto.randomUUID()];
  list.getMap('titles').set(newName, titles.get(name));
  save([owner, newName], Y.encodeStateAsUpdate(doc));
  save([owner, 'list'], Y.encodeStateAsUpdate(list));
} else {
  // Undoing all later changes is a new edit, which every device accepts like any other.
  const current = load([owner, name]);
  const undoManager = new Y.UndoManager(doc.getXmlFragment('default'));
  Y.applyUpdate(doc, current);
  undoManager.undo();
  save([owner, name], Y.encodeStateAsUpdate(doc, Y.encodeStateVectorFromUpdate(current)));
}
