import { describe, expect, it } from 'vitest';
import { settled } from '../../../../test-support/simulated-cluster.ts';
import type { Term } from '../../src/node/term.ts';
import type { Simulation } from '../../src/testing/simulator/simulate.ts';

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

  it('Q7: a lone leader confirms its own term', async () => {
    const sim = await settled({ nodes: 1 });
    const term = await termOf(sim, 'n1');
    await term.confirm();
    expect(term.isValid(500)).toBe(true);
  });
});
