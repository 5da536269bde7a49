import { service, state } from '@doyen/core/service';
import { join } from '@doyen/core/tabs';
import sqlite3InitModule from '@sqlite.org/sqlite-wasm';

// The node is in the worker that holds the files: a page that hangs stops nobody.
// SQLite blocks the worker, so allow for a slow query or a migration before it counts as hung.
const node = await join({ cluster: 'notes', id: self.name, hangTimeoutMs: 20_000 });
const notes = state(node, 'notes', []);

service(node, 'notes', async (term) => {
  const database = await openDatabase(term.signal);
  const tell = () => notes.set(term, database.selectValues('select text from note order by id'));
  tell();
  return {
    add: ({ text }, call) => {
      // One transaction: a call that is repeated, as its leader died before it could answer, is known.
      database.transaction(() => {
        database.exec({ sql: 'insert or ignore into answered values (?)', bind: [call.id] });
        if (database.changes() === 0) return;
        database.exec({ sql: 'insert into note (text) values (?)', bind: [text] });
      });
      tell();
    },
  };
});

/** One worker at a time can have the files open, and the one before may still be ending. */
async function openDatabase(signal) {
  const sqlite3 = await sqlite3InitModule();
  const options = {
    // Otherwise SQLite deletes files that it cannot open.
    preserveOnInitFailure: true,
    forceReinitIfPreviouslyFailed: true,
    verbosity: 0,
  };
  while (true) {
    signal.throwIfAborted();
    try {
      const pool = await sqlite3.installOpfsSAHPoolVfs(options);
      const database = new pool.OpfsSAHPoolDb('/notes.db');
      database.exec('create table if not exists note (id integer primary key, text text)');
      database.exec('create table if not exists answered (call text unique)');
      // Only the latest calls can be repeated.
      database.exec('delete from answered where rowid < (select max(rowid) from answered) - 10000');
      return database;
    } catch (error) {
      if (error.name !== 'NoModificationAllowedError') throw error;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }
}
