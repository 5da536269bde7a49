import { inWorker, shared } from '@doyen/core/shared';
import type factory from './table-worker.ts';

/**
 * One database per name. Every method is safe to retry, because the database deduplicates calls.
 */
export const tables = shared(
  'table',
  inWorker<typeof factory>(
    () => new Worker(new URL('./table-worker.ts', import.meta.url), { type: 'module' }),
  ),
  {
    initial: { items: [], rows: [] },
    idempotent: ['add', 'change', 'remove', 'clear', 'insert', 'insertIfMissing'],
    workerHangTimeoutMs: 10_000,
  },
);

export type Table = ReturnType<typeof tables>;
