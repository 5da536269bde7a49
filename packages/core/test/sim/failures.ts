import { SCHEDULES } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { runSchedule } from '../../../../test-support/fault-schedules/schedule-run.ts';

/**
 * The first lines of what goes wrong in clusters that each go through a minute of random faults, with
 * all checkers on. They name the command that repeats a seed; with `--shrink` it narrows it down.
 */
export async function failures(options: {
  readonly nodes: number;
  readonly from: number;
  readonly count: number;
  /** Voters decide, and their disks fail too. */
  readonly voting?: boolean;
  /** The nodes are tabs of one browser. */
  readonly tabs?: boolean;
}): Promise<string[]> {
  const { nodes, from, voting = false, tabs = false } = options;
  const failed: string[] = [];
  for (let seed = from; seed < from + options.count * SCHEDULES; seed += 1) {
    const { error } = await runSchedule({ seed, nodes, forMs: 60_000, voting, tabs });
    if (error !== null) failed.push(error.message.split('\n').slice(0, 2).join('; '));
  }
  return failed;
}

/** A guard against hanging: even ten times as many seeds take a minute or two of one core. */
export const TIMEOUT_MS = 600_000;
