import type { CallContext } from '@doyen/core/shared';
import sqlite3InitModule, { type Database as Sqlite } from '@sqlite.org/sqlite-wasm';
import type { Content, Item, NumberedRow } from './content.ts';

const SCHEMA = `
  create table if not exists item (id integer primary key, name text not null, amount integer not null);
  create table if not exists numbered (number integer not null, epoch integer not null);
  create table if not exists answered (call text not null unique);
`;

/** How many call IDs to keep. Only recent calls can be retried. */
const MAX_ANSWERED = 10_000;

/** Room for the database, its journal, and temporary files. */
const FILES = 6;

const POOL = {
  name: 'doyen',
  initialCapacity: FILES,
  // Otherwise SQLite deletes the database when it cannot open it.
  preserveOnInitFailure: true,
};

/**
 * A SQLite database in the origin private file system. The worker that opens it holds an exclusive
 * lock until it terminates.
 */
export class Database {
  readonly #sqlite: Sqlite;

  static async open(directory: string): Promise<Database> {
    const sqlite3 = await sqlite3InitModule();
    const pool = await sqlite3.installOpfsSAHPoolVfs({ ...POOL, directory });
    // The pool is incomplete if a leader died while creating it.
    await pool.reserveMinimumCapacity(FILES);
    return new Database(new pool.OpfsSAHPoolDb('/table.db'));
  }

  constructor(sqlite: Sqlite) {
    this.#sqlite = sqlite;
    // Exclusive locking lets WAL mode work without shared memory.
    sqlite.exec('pragma locking_mode = exclusive; pragma journal_mode = wal');
    sqlite.exec(SCHEMA);
  }

  /**
   * Executes a statement idempotently. The call ID is stored in the same transaction, so a call
   * that is retried after a failover has no further effect.
   */
  once(
    { id }: Pick<CallContext, 'id'>,
    sql: string,
    bind: readonly (string | number | null)[] = [],
  ): void {
    this.#sqlite.transaction((sqlite) => {
      sqlite.exec({ sql: 'insert or ignore into answered values (?)', bind: [id] });
      if (sqlite.changes() === 0) return;
      sqlite.exec({ sql, bind: [...bind] });
      sqlite.exec({
        sql: 'delete from answered where rowid <= (select max(rowid) from answered) - ?',
        bind: [MAX_ANSWERED],
      });
    });
  }

  read(): Content {
    const all = (sql: string): unknown => this.#sqlite.selectObjects(sql);
    return {
      items: all('select id, name, amount from item order by id') as Item[],
      rows: all('select number, epoch from numbered order by number') as NumberedRow[],
    };
  }
}
