import { SCHEDULES, seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { runSchedule } from '../../../../test-support/fault-schedules/schedule-run.ts';

/**
 * Runs a minute of random faults per seed with all checkers enabled, and summarizes each failure. A
 * summary includes the replay command; add `--shrink` to minimize the schedule.
 */
export async function failures(options: {
  readonly nodes: number;
  readonly count: number;
  /** Use quorum mode and also inject storage faults. */
  readonly voting?: boolean;
  /** The nodes are tabs of one browser. */
  readonly tabs?: boolean;
}): Promise<string[]> {
  const { nodes, voting = false, tabs = false } = options;
  const failed: string[] = [];
  for (const seed of seeds(options.count)) {
    const { error } = await runSchedule({ seed, nodes, forMs: 60_000, voting, tabs });
    if (error !== null) failed.push(error.message.split('\n').slice(0, 2).join('; '));
  }
  return failed;
}

/** Only guards against hangs: the slowest batch of seeds takes half a minute on a busy machine. */
export const TIMEOUT_MS = 60_000 * Math.max(10, SCHEDULES);
