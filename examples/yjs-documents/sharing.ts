import { db, type NoteId } from './database.ts';

// A share that has ended keeps its row, without a role, so that the user's devices drop the note.
db.exec(`CREATE TABLE IF NOT EXISTS shares (
  user TEXT, owner TEXT, name TEXT, title TEXT, role TEXT, PRIMARY KEY (user, owner, name))`);

const find = db.prepare('SELECT role FROM shares WHERE user = ? AND owner = ? AND name = ?');
const write = db.prepare(`REPLACE INTO shares SELECT ?, owner, name, ?, ? FROM notes
  WHERE owner = ? AND name = ? AND version NOT NULL`);
const sharesOf = db.prepare(`SELECT owner || '/' || name AS name, title, role, version
  FROM shares JOIN notes USING (owner, name) WHERE user = ? AND owner != user`);

export const roleOf = (user: string, id: NoteId) =>
  user === id[0] ? 'editor' : find.get(user, ...id)?.['role'];

/** Any role but these two ends the share. Returns false if there is no such note or share. */
export function share(id: NoteId, { guest, title, role }: Record<string, unknown>) {
  const granted = role === 'editor' || role === 'viewer' ? role : null;
  const user = encodeURIComponent(String(guest).slice(0, 200));
  if (!granted && !find.get(user, ...id)) return false;
  return write.run(user, String(title).slice(0, 200), granted, ...id).changes > 0;
}

export const sharedWith = (user: string) => sharesOf.all(user);
