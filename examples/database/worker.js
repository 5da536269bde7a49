import { service, state } from '@doyen/core/service';
import { join } from '@doyen/core/tabs';
import sqlite3InitModule from '@sqlite.org/sqlite-wasm';

// The node runs in the worker that owns the files, so a hung page blocks no other tab.
// SQLite blocks the worker, so allow for a slow query or a migration before it counts as hung.
const node = await join({ cluster: 'notes', id: self.name, hangTimeoutMs: 20_000 });
const notes = state(node, 'notes', []);

service(node, 'notes', async (term) => {
  const database = await openDatabase(term.signal);
  const publish = () => notes.set(term, database.selectValues('select text from note order by id'));
  publish();
  return {
    add: ({ text }, call) => {
      // Store the call ID in the same transaction, so a retry after a failover has no effect.
      database.transaction(() => {
        database.exec({ sql: 'insert or ignore into answered values (?)', bind: [call.id] });
        if (database.changes() === 0) return;
        database.exec({ sql: 'insert into note (text) values (?)', bind: [text] });
      });
      publish();
    },
  };
});

/** Opens the database, retrying until the previous leader's worker releases its lock. */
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
      // Only recent calls can be retried, so prune older IDs.
      database.exec('delete from answered where rowid < (select max(rowid) from answered) - 10000');
      return database;
    } catch (error) {
      if (error.name !== 'NoModificationAllowedError') throw error;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }
}
