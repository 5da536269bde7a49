import { describe, expect, it } from 'vitest';
import { fixedSeeds } from '../../../../../test-support/fault-schedules/schedule-count.ts';
import { follows, settle, settled } from '../../../../../test-support/simulated-cluster.ts';
import type { Term } from '../../../src/node/term.ts';
import type { Simulation } from '../../../src/testing/simulator/simulate.ts';

/** Returns the leader's current term. */
async function termOf(sim: Simulation, id: string): Promise<Term> {
  let term: Term | undefined;
  void sim.node(id).leadership.lead(async (given) => {
    term = given;
    await sim.sleep(1e9, { signal: given.signal });
  });
  await sim.runUntil(() => term !== undefined);
  return term as Term;
}

describe('confirm', () => {
  it('Q7: a round completes as soon as a majority of the roster replies', async () => {
    const sim = await settled({ nodes: 5, latencyMs: [20, 20] });
    const term = await termOf(sim, 'n1');
    let confirmedAt = 0;
    const { now } = sim;
    void term.confirm().then(() => {
      confirmedAt = sim.now;
    });
    await sim.runUntil(() => confirmedAt > 0);
    expect(confirmedAt - now).toBeLessThan(150);
  });

  it.each([2, 3, 5])('Q7: a leader cut off from %d members is not confirmed', async (nodes) => {
    const sim = await settled({ nodes });
    const term = await termOf(sim, 'n1');
    sim.net.partition([['n1'], sim.ids.filter((id) => id !== 'n1')]);
    // Stay within the suspicion window. After it, the leader evicts the others and is its own
    // majority.
    for (const waitMs of [0, 2000, 4000]) {
      await sim.run(waitMs);
      const outcomes: string[] = [];
      term.confirm().then(
        () => outcomes.push('confirmed'),
        (error: { code: string }) => outcomes.push(error.code),
      );
      await sim.runUntil(() => outcomes.length > 0);
      expect(outcomes).toEqual(['leadership-lost']);
    }
    expect(term.isValid()).toBe(false);
  });

  it.each([
    { when: 'long after', splitMs: 8000, isAway: false },
    // The leader has yet to suspect anybody, so it still takes the others for its allies.
    { when: 'just after', splitMs: 1200, isAway: true },
  ])('Q7a: a leader that returns $when its replacement is not confirmed', async (split) => {
    for (const seed of fixedSeeds(10)) {
      const sim = await settled({ seed });
      const term = await termOf(sim, 'n1');
      sim.net.partition([['n1']]);
      if (split.isAway) sim.hint('n1', 'away');
      await sim.run(split.splitMs);
      expect(follows(sim, 'n2', ['n2', 'n3'])).toBe(true);

      sim.net.heal();
      expect(await settle(sim, term.confirm())).toBe('leadership-lost');
    }
  });

  it('Q7a: a leader can be confirmed over round trips of 2.4 s', async () => {
    const sim = await settled({ nodes: 1, latencyMs: [1200, 1200], joinGraceMs: 10_000 });
    for (const id of ['n2', 'n3']) sim.add(id);
    await sim.run(30_000);
    const term = await termOf(sim, 'n1');

    // Only a call shortly before the next ping gets its reply within the 3 s timeout.
    const calls = [0, 500, 1000].map((ms) => sim.sleep(ms).then(() => term.confirm()));
    expect(await settle(sim, Promise.any(calls))).toBe('done');
  });

  it('Q7a: both sides of a partition are confirmed once they have evicted each other', async () => {
    const sim = await settled();
    sim.net.partition([['n1']]);
    await sim.run(25_000);
    for (const id of ['n1', 'n2']) {
      const term = await termOf(sim, id);
      expect(await settle(sim, term.confirm())).toBe('done');
    }
  });

  it('Q7a: a new leader asks again if its claim was lost, however rare its heartbeats', async () => {
    const detection = { heartbeatIntervalMs: 5000, minLeaderSuspicionMs: 10_000 };
    const sim = await settled({ detection });
    sim.net.cut('n2', 'n3');
    sim.proof('n1');
    const term = await termOf(sim, 'n2');
    await sim.run(100);

    sim.net.heal();
    expect(await settle(sim, term.confirm())).toBe('done');
  });

  it('Q7: a lone leader confirms its own term', async () => {
    const sim = await settled({ nodes: 1 });
    const term = await termOf(sim, 'n1');
    await term.confirm();
    expect(term.isValid(500)).toBe(true);
  });
});
