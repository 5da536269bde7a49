import { type CallOptions, inWorker, shared, withLeader } from '@doyen/core/shared';
import { type Compilable, Kysely } from 'kysely';
import { asyncSqlite } from './dialect.ts';
import { migrations, type Schema } from './schema.ts';
import type factory from './worker.ts';

const worker = inWorker<typeof factory>(
  () => new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' }),
);

export const database = shared('bank', worker, {
  keyed: false, // one database, whoever is logged in
  version: migrations.length,
  idempotent: ['watch'],
});

/** Each Kysely connection is one `withLeader()` scope, so a transaction never spans two leaders. */
export const db = new Kysely<Schema>({
  dialect: asyncSqlite((use) => withLeader(database.api, (pinned) => use(pinned.query))),
});

/** Yields a query's rows now, and again after any tab has written to the database. */
export function live<Row>(query: Compilable<Row>, options?: CallOptions) {
  const { sql, parameters } = query.compile();
  return database.api.watch({ sql, parameters }, options) as AsyncIterable<Row[]>;
}
