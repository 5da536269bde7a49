import { DoyenError } from '@doyen/core/shared';
import type { NumberedRow } from './content.ts';
import type { Table } from './table.ts';

export const ROW_COUNT = 200;
/** The number of concurrent calls. */
const CALLERS = 10;
/** Slow enough to watch. */
const PAUSE_MS = 40;

interface RunHooks {
  killLeader(): void;
  /** Called with `true` if another tab has a run, and with `false` when that run has ended. */
  onBlocked(isBlocked: boolean): void;
}

/** Refuses while another tab has a run, because each run starts by clearing the same table. */
export function insertAlone(name: string, api: Table['api'], hooks: RunHooks): Promise<void> {
  const lockName = `insert-run/${name}`;
  return navigator.locks.request(lockName, { ifAvailable: true }, async (lock) => {
    if (lock) return insertRows(api, hooks.killLeader);

    hooks.onBlocked(true);
    await navigator.locks.request(lockName, () => hooks.onBlocked(false));
  });
}

/** Inserts the numbered rows and kills the leader halfway through. */
async function insertRows(api: Table['api'], killLeader: () => void): Promise<void> {
  await api.clear();
  let next = 1;
  let answered = 0;
  const call = async (): Promise<void> => {
    while (next <= ROW_COUNT) {
      const number = next++;
      await api.insert(number).catch((error: unknown) => {
        // A call that was running when its worker hung is never retried, and may have committed.
        if (error instanceof DoyenError && error.code === 'hung')
          return api.insertIfMissing(number);
        throw error;
      });
      answered += 1;
      if (answered === ROW_COUNT / 2) killLeader();
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  };
  await Promise.all(Array.from({ length: CALLERS }, call));
}

/** Summarizes the row count and any duplicates. */
export function tallyOf(rows: readonly NumberedRow[]): string {
  const different = new Set(rows.map(({ number }) => number)).size;
  if (rows.length === 0) return 'No rows yet';
  if (rows.length > different) return `${rows.length} rows, ${rows.length - different} duplicated`;
  return `${rows.length} ${rows.length === 1 ? 'row' : 'rows'}, no duplicates`;
}
