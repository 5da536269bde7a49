import { type CallOptions, DoyenError, inWorker, shared, withLeader } from '@doyen/core/shared';
import type { Results } from '@electric-sql/pglite';
import type factory from './pglite-worker.ts';

const worker = inWorker<typeof factory>(
  () => new Worker(new URL('./pglite-worker.ts', import.meta.url), { type: 'module' }),
);

export const postgres = shared('postgres', worker, {
  keyed: false, // one database, whoever is logged in
  idempotent: ['watch'],
  idleTimeoutMs: 600_000,
  openTimeoutMs: 60_000,
});

const queryOn =
  (api: typeof postgres.api) =>
  <Row>(sql: string, params: unknown[] = []) =>
    api.query({ sql, params }) as Promise<Results<Row>>;

export const query = queryOn(postgres.api);

/** Commits when `work` resolves. Rolls back if it throws, or if this tab or the leader is lost. */
export function transaction<Result>(work: (tx: { query: typeof query }) => Promise<Result>) {
  return withLeader(postgres.api, async (pinned) => {
    await pinned.begin();
    const result = await work({ query: queryOn(pinned) });
    await pinned.commit();
    return result;
  });
}

/** Yields a query's rows now, and again after any tab has written to its tables. */
export async function* live<Row>(
  sql: string,
  params: unknown[] = [],
  options?: CallOptions,
): AsyncGenerator<Row[], void> {
  while (true) {
    try {
      return yield* postgres.api.watch({ sql, params }, options) as AsyncIterable<Row[]>;
    } catch (error) {
      // Clearing site data ends every stream, and the resource reopens with a new database.
      if (!(error instanceof DoyenError && error.code === 'storage-cleared')) throw error;
    }
  }
}
