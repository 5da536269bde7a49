import { expect } from 'vitest';
import { SCHEDULES } from '../../../../../../test-support/fault-schedules/schedule-count.ts';

/** Three members that take turns at a service or a shared resource. */
export interface Cluster {
  readonly ids: readonly string[];
  now(): number;
  run(ms: number): Promise<unknown>;
  /** `undefined` during a handover. */
  leader(): string | undefined;
  /** Whether a call has succeeded. */
  isServed(): boolean;
}

/** What makes attempts fail, and when each member has made one. */
export class Cause {
  /** The members whose attempts fail. */
  readonly broken = new Set<string>();
  readonly attempts: { readonly id: string; readonly at: number }[] = [];

  /**
   * Records an attempt, and returns whether it fails. It does so even if the cause ends meanwhile.
   */
  strikes(id: string, at: number): boolean {
    this.attempts.push({ id, at });
    return this.broken.has(id);
  }
}

export const RECOVERY_MS = 60_000;

/** The members on which the cause goes away. */
const ENDINGS: Record<string, (leader: string, followers: string[]) => string[]> = {
  everywhere: (leader, followers) => [leader, ...followers],
  'except on the leader': (_leader, followers) => followers,
  'on the first follower': (_leader, followers) => followers.slice(0, 1),
  'on the second follower': (_leader, followers) => followers.slice(1),
};

/** Ten minutes, or up to an hour in a longer search. */
const LONG_MS = 600_000 * Math.min(SCHEDULES, 6);

/** Each outage ends at another point of the turns, which repeat every minute. */
export const OUTAGES = Object.keys(ENDINGS).flatMap((ending, index) =>
  [60_000, 71_000, LONG_MS].map((ms) => ({ ending, ms: ms + 3000 * index })),
);

export type Outage = (typeof OUTAGES)[number];

/** The outages whose cause goes away on at least `count` of the three members. */
export function endingOn(count: number): Outage[] {
  return OUTAGES.filter(({ ending }) => (ENDINGS[ending]?.('a', ['b', 'c']).length ?? 0) >= count);
}

/** Lets an outage last for `ms`, ends it, and expects a recovery within a minute. */
export async function expectRecovery(
  cluster: Cluster,
  cause: Cause,
  { ending, ms }: Outage,
): Promise<void> {
  const startedAt = cluster.now();
  await cluster.run(ms);
  while (!cluster.leader()) await cluster.run(50);
  const leader = cluster.leader() as string;
  const followers = cluster.ids.filter((id) => id !== leader);
  for (const id of ENDINGS[ending]?.(leader, followers) ?? []) cause.broken.delete(id);
  const endedAt = cluster.now();
  const attempts = cause.attempts.filter(({ at }) => at > startedAt);
  while (!cluster.isServed() && cluster.now() < endedAt + RECOVERY_MS) await cluster.run(250);
  const label = `after an outage of ${ms / 1000} s that ended ${ending}`;
  const handovers = attempts.filter(({ id }, index) => id !== (attempts[index - 1]?.id ?? id));
  expect(cluster.isServed(), label).toBe(true);
  // This covers every other moment at which the cause could have ended, on any one member.
  if (cause.broken.size === 2)
    expect(longestWaitMs(cluster, attempts, endedAt), label).toBeLessThan(RECOVERY_MS);
  // The shortest turn is one attempt of 10 s, after which a second would not fit.
  expect(handovers.length, label).toBeLessThanOrEqual(2 + ms / 10_000);
}

/** The longest that any member went without an attempt. */
function longestWaitMs({ ids }: Cluster, attempts: Cause['attempts'], endedAt: number): number {
  const waits = ids.flatMap((member) => {
    const times = attempts.filter(({ id }) => id === member).map(({ at }) => at);
    return [...times, endedAt].map((at, index) => at - (times[index - 1] ?? attempts[0]?.at ?? 0));
  });
  return Math.max(...waits);
}
