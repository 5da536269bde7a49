import { type CallOptions, inWorker, shared, withLeader } from '@doyen/core/shared';
import type { Results } from '@electric-sql/pglite';
import type factory from './pglite-worker.ts';

const worker = inWorker<typeof factory>(
  () => new Worker(new URL('./pglite-worker.ts', import.meta.url), { type: 'module' }),
);

export const postgres = shared('postgres', worker, {
  retry: ['watch'],
  keepAliveMs: 600_000,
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
export function live<Row>(sql: string, params: unknown[] = [], options?: CallOptions) {
  return postgres.api.watch({ sql, params }, options) as AsyncIterable<Row[]>;
}
