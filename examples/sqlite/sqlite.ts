import sqlite3InitModule, { type SqlValue } from '@sqlite.org/sqlite-wasm';
import { migrations } from './schema.ts';

export interface Statement {
  readonly sql: string;
  readonly parameters: readonly unknown[];
}

/** Plain SQLite code: opens the database on OPFS and migrates it. */
export async function openSqlite(name: string) {
  const { installOpfsSAHPoolVfs, capi } = await sqlite3InitModule();
  // Without `preserveOnInitFailure`, SQLite deletes files that it cannot open.
  const pool = await installOpfsSAHPoolVfs({ name, preserveOnInitFailure: true });
  const db = new pool.OpfsSAHPoolDb('/bank.db');
  db.transaction(() => {
    const applied = Number(db.selectValue('pragma user_version'));
    if (applied > migrations.length) throw new Error('This page is out of date, so reload it');
    for (const migration of migrations.slice(applied)) db.exec(migration);
    db.exec(`pragma user_version = ${migrations.length}`);
  });
  return {
    isInTransaction: () => !capi.sqlite3_get_autocommit(db),
    rollback: () => db.exec('rollback'),
    execute({ sql, parameters }: Statement) {
      const before = db.changes(true);
      const bind = parameters.length > 0 ? (parameters as SqlValue[]) : undefined;
      const rows: unknown[] = db.selectObjects(sql, bind);
      const numAffectedRows = BigInt(db.changes(true) === before ? 0 : db.changes());
      return { rows, numAffectedRows, insertId: capi.sqlite3_last_insert_rowid(db) };
    },
  };
}
