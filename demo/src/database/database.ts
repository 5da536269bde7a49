import type { CallContext } from '@doyen/core/service';
import sqlite3InitModule, { type Database as Sqlite } from '@sqlite.org/sqlite-wasm';
import type { Content, Item, NumberedRow } from './table-service.ts';

const SCHEMA = `
  create table if not exists item (id integer primary key, name text not null, amount integer not null);
  create table if not exists numbered (number integer not null, epoch integer not null);
  create table if not exists answered (call text not null unique);
`;

/** Calls that may still be repeated are among the latest. */
const MAX_ANSWERED = 10_000;

/** The database, its journal, and what SQLite needs for a moment. */
const FILES = 6;

const POOL = {
  name: 'doyen',
  initialCapacity: FILES,
  // Otherwise a leader that comes too early deletes the database.
  preserveOnInitFailure: true,
  // To come too early is no error here: the next try is on its way.
  forceReinitIfPreviouslyFailed: true,
  verbosity: 0,
};

/** How often a leader asks for files that another worker still holds. */
const RETRY_MS = 50;

/**
 * The database in the files of this origin. One worker at a time can have it open, and keeps it until
 * its own end.
 */
export class Database {
  readonly #sqlite: Sqlite;

  /**
   * Waits for the files: the worker that led before may not be gone yet.
   * @throws the reason of `signal` when that aborts.
   */
  static async open(directory: string, signal: AbortSignal): Promise<Database> {
    const sqlite3 = await sqlite3InitModule();
    while (true) {
      signal.throwIfAborted();
      try {
        const pool = await sqlite3.installOpfsSAHPoolVfs({ ...POOL, directory });
        // A leader that died while it made the pool has left a part of it.
        await pool.reserveMinimumCapacity(FILES);
        return new Database(new pool.OpfsSAHPoolDb('/table.db'));
      } catch (error) {
        if (!isHeldByAnother(error)) throw error;
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
  }

  constructor(sqlite: Sqlite) {
    this.#sqlite = sqlite;
    // One worker has the files alone, so the faster journal needs no memory that is shared.
    sqlite.exec('pragma locking_mode = exclusive; pragma journal_mode = wal');
    sqlite.exec(SCHEMA);
  }

  /**
   * Does what a call asks for, once. The call's id is stored in the same transaction as its effect, so a
   * call that is repeated, as its leader was lost before it could answer, changes nothing.
   */
  once(
    { id }: Pick<CallContext, 'id'>,
    sql: string,
    bind: readonly (string | number)[] = [],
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

function isHeldByAnother(error: unknown): boolean {
  return error instanceof DOMException && error.name === 'NoModificationAllowedError';
}
