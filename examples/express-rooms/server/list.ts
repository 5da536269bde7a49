// The app's own list of boards, which decides who may open one. Doyen stores what is on them.
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { Low } from 'lowdb';
import { JSONFile } from 'lowdb/node';
import type { Pool } from 'pg';
import type { Listing } from '../definition.ts';

export interface BoardList {
  find(id: string): Promise<Listing | undefined>;
  visibleTo(user: string): Promise<Listing[]>;
  insert(board: Listing): Promise<unknown>;
  /** Does nothing if the board is gone, so that a late `onChange` cannot bring it back. */
  setTitle(id: string, title: string): Promise<unknown>;
  addMember(id: string, user: string): Promise<unknown>;
  remove(id: string): Promise<unknown>;
}

export async function listInPostgres(pool: Pool): Promise<BoardList> {
  // The lock keeps two instances that start together from both creating the table.
  await pool.query(`
    SELECT pg_advisory_xact_lock(hashtext('boards'));
    CREATE TABLE IF NOT EXISTS boards (
      id text PRIMARY KEY,
      title text NOT NULL,
      owner text NOT NULL,
      members text[] NOT NULL,
      created_at timestamptz NOT NULL DEFAULT now()
    )`);
  const query = async (sql: string, ...values: unknown[]) =>
    (await pool.query<Listing>(sql, values)).rows;
  return {
    find: async (id) => (await query('SELECT * FROM boards WHERE id = $1', id))[0],
    visibleTo: (user) =>
      query('SELECT * FROM boards WHERE $1 = ANY(members) ORDER BY created_at', user),
    insert: ({ id, title, owner, members }) =>
      query('INSERT INTO boards VALUES ($1, $2, $3, $4)', id, title, owner, members),
    setTitle: (id, title) => query('UPDATE boards SET title = $2 WHERE id = $1', id, title),
    addMember: (id, user) =>
      query(
        'UPDATE boards SET members = array_append(members, $2) WHERE id = $1 AND $2 <> ALL(members)',
        id,
        user,
      ),
    remove: (id) => query('DELETE FROM boards WHERE id = $1', id),
  };
}

export async function listInFile(file: string): Promise<BoardList> {
  await mkdir(path.dirname(file), { recursive: true });
  const db = new Low<Listing[]>(new JSONFile(file), []);
  await db.read();
  const save = (boards: Listing[]) => {
    db.data = boards;
    return db.write();
  };
  const update = (id: string, change: (board: Listing) => Partial<Listing>) =>
    save(db.data.map((board) => (board.id === id ? { ...board, ...change(board) } : board)));
  return {
    find: async (id) => db.data.find((board) => board.id === id),
    visibleTo: async (user) => db.data.filter((board) => board.members.includes(user)),
    insert: (board) => save([...db.data, board]),
    setTitle: (id, title) => update(id, () => ({ title })),
    addMember: (id, user) =>
      update(id, ({ members }) => ({ members: [...new Set([...members, user])] })),
    remove: (id) => save(db.data.filter((board) => board.id !== id)),
  };
}
