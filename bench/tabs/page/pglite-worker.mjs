import { expose } from '@doyen/core/shared';
import { PGlite } from '@electric-sql/pglite';
import { worker } from '@electric-sql/pglite/worker';

/** The setting shows which worker answered a query. */
async function open(dataDir) {
  const db = await PGlite.create(dataDir);
  await db.exec(`set bench.worker = '${crypto.randomUUID()}'`);
  return db;
}

if (globalThis.name === 'doyen') {
  expose(async ({ key }) => {
    const db = await open(key);
    return { query: (sql) => db.query(sql) };
  });
} else worker({ init: ({ dataDir }) => open(dataDir) });
