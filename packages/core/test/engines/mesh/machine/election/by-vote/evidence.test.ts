import { describe, expect, it } from 'vitest';
import {
  eventsOf,
  isLed,
  leaderOf,
  nextLeader,
  termOf,
  voting,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import { type QuorumOptions, quorum } from '../../../../../../src/engines/mesh/quorum.ts';
import type { Simulation } from '../../../../../../src/testing/simulator/simulate.ts';

const VOTERS = ['n1', 'n2', 'n3'];

/** Three voters with the given evidence, which tests may mutate. */
function knowing<Evidence>(
  known: Record<string, Evidence>,
  vote: Partial<QuorumOptions<Evidence>> = {},
): Simulation {
  const evidenceOf = (id: string) => () => known[id] as Evidence;
  const electionOf = (id: string) => () =>
    quorum<Evidence>({ voters: VOTERS, evidence: evidenceOf(id), ...vote });
  return voting({ nodes: VOTERS.map((id) => ({ id, election: electionOf(id) })) });
}

/** Returns a node's distinct violations as `rule: reason`. */
function violationsOf(sim: Simulation, id: string): string[] {
  const told = eventsOf(sim, id, 'violation').map(({ code, reason }) => `${code}: ${reason}`);
  return [...new Set(told)];
}

describe('evidence', () => {
  it('Q3: a voter behind the majority is never elected, regardless of rank', async () => {
    expect(await nextLeader(knowing({ n1: 1, n2: 5, n3: 5 }))).toBe('n2');
    expect(await nextLeader(knowing({ n1: [2, 9], n2: [2, 9], n3: [3, 1] }))).toBe('n1');
    expect(await nextLeader(knowing({ n1: ['a', 1], n2: ['b', 0], n3: ['b', 1] }))).toBe('n2');
  });

  it('Q3: rank breaks ties', async () => {
    expect(await nextLeader(knowing({ n1: 'x', n2: 'x', n3: 'x' }))).toBe('n1');
  });

  it('Q3: a custom comparator defines the order', async () => {
    const compareEvidence = (a: { at: number }, b: { at: number }) => b.at - a.at;
    const known = { n1: { at: 3 }, n2: { at: 1 }, n3: { at: 1 } };
    expect(await nextLeader(knowing(known, { compareEvidence }))).toBe('n2');
  });

  it.each([
    ['nothing', undefined],
    ['null', null],
    ['not a number', Number.NaN],
    ['infinite', Number.POSITIVE_INFINITY],
    ['a list with a hole', [3, Number.NaN]],
    ['an object', { at: 3 }],
    ['text too long', 'x'.repeat(200)],
    ['a big integer', 5n],
  ])('Q3: a voter whose evidence is %s counts as behind and can still vote', async (_, broken) => {
    // n1 ranks first, and its vote is needed once n3 crashes.
    const sim = knowing({ n1: broken, n2: [3, 4], n3: [3, 4] });
    expect(await nextLeader(sim)).toBe('n2');
    sim.crash('n3');
    await sim.run(30_000);
    expect(isLed(sim)).toBe(true);
    sim.restart('n2');
    expect(await nextLeader(sim)).toBe('n2');
    if (broken !== undefined) expect(violationsOf(sim, 'n1').join()).toContain('Q3: ');
  });

  it('Q3: an evidence() that throws is reported and counts as no evidence', async () => {
    const evidence = (): never => {
      throw new Error('no database');
    };
    const sim = knowing({}, { evidence });
    expect(await nextLeader(sim)).toBe('n1');
    expect((await termOf(sim, 'n1')).evidence).toBeUndefined();
    expect(violationsOf(sim, 'n2')).toEqual(['Q3: evidence() threw no database']);
  });

  it.each([
    [
      'throws',
      () => {
        throw new Error('oops');
      },
      'threw oops',
    ],
    ['returns NaN', () => Number.NaN, 'returned an invalid value: NaN'],
  ])(
    'Q3: a comparator that %s is reported and makes all evidence equal',
    async (_, compareEvidence, told) => {
      const sim = knowing({ n1: 1, n2: 2, n3: 3 }, { compareEvidence });
      expect(await nextLeader(sim)).toBe('n1');
      expect(violationsOf(sim, 'n2')).toEqual([`Q3: compareEvidence() ${told}`]);
    },
  );

  it('Q3: incomparable evidence elects nobody', async () => {
    const sim = knowing({ n1: 'text', n2: 7, n3: ['list'] });
    await sim.run(30_000);
    expect(leaderOf(sim)).toBeNull();
    expect(violationsOf(sim, 'n1')).toEqual([
      'Q3: compareEvidence() returned an invalid value: NaN',
    ]);
  });

  // The scenario is from raft-rs's test_election_with_priority_log.
  it('Q3: newer evidence beats rank and wins within a few rank steps', async () => {
    const known: Record<string, number> = { n1: 1, n2: 1, n3: 1 };
    const sim = knowing(known);
    await nextLeader(sim);
    Object.assign(known, { n2: 2, n3: 3 });
    sim.leave('n1');
    await sim.runUntil(() => sim.running.length === 2);
    const at = sim.now;
    expect(await nextLeader(sim)).toBe('n3');
    expect(sim.now - at).toBeLessThan(2500);
  });

  it('Q3: a non-candidate that alone has the newest evidence leads as a last resort, then hands over', async () => {
    const known: Record<string, number> = { n1: 1, n2: 1, n3: 1 };
    const sim = knowing(known);
    await nextLeader(sim);
    sim.crash('n3');
    known['n1'] = 9;
    sim.node('n1').leadership.setCandidacy(false);
    await sim.run(1000);
    expect(leaderOf(sim)).toBeNull();
    // n2 needs the vote of n1, which has newer evidence but is not a candidate.
    expect(await nextLeader(sim, undefined, 40_000)).toBe('n1');
    await sim.run(5000);
    expect(leaderOf(sim)).toBe('n1');
    known['n2'] = 9;
    await sim.runUntil(() => leaderOf(sim) === 'n2', { withinMs: 3000 });
    await sim.run(20_000);
    expect(leaderOf(sim)).toBe('n2');
  });

  it('Q3: a non-candidate never leads if others have the same evidence', async () => {
    const sim = knowing({ n1: 9, n2: 9, n3: 9 });
    sim.node('n1').leadership.setCandidacy(false);
    await nextLeader(sim);
    sim.crash('n2');
    expect(await nextLeader(sim)).toBe('n3');
    sim.crash('n3');
    sim.restart('n2');
    expect(await nextLeader(sim)).toBe('n2');
  });
});

describe('evidence passed to the leader', () => {
  it("Q11: the electing majority's newest evidence is available before any work runs", async () => {
    // The winner is never behind the voters that elected it.
    const known: Record<string, number> = { n1: 4, n2: 3, n3: 2 };
    const sim = knowing(known);
    const seen: unknown[] = [];
    for (const id of VOTERS) {
      const lead = sim.node(id).leadership.lead((term) => {
        seen.push(term.evidence);
      });
      void lead.catch(() => undefined);
    }
    await nextLeader(sim);
    expect(seen).toEqual([4]);
    known['n3'] = 12;
    sim.crash('n1');
    await nextLeader(sim);
    expect(seen).toEqual([4, 12]);
  });

  it('Q11: term.evidence is undefined without evidence()', async () => {
    const sim = voting();
    expect((await termOf(sim, 'n1')).evidence).toBeUndefined();
  });
});
