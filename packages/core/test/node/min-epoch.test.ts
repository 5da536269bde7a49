import { describe, expect, it } from 'vitest';
import {
  eventsOf,
  leaderOf,
  nextLeader,
  voting,
} from '../../../../test-support/simulated-cluster.ts';
import { type SimulateOptions, simulate } from '../../src/testing/simulator/simulate.ts';

type Options = Partial<SimulateOptions>;

describe.each([
  ['devices', (options: Options) => simulate({ seed: 1, ...options })],
  ['tabs', (options: Options) => simulate({ seed: 1, engine: 'tabs', ...options })],
  ['quorum', (options: Options) => voting(options)],
])('a failing minEpoch (%s)', (_mode, start) => {
  /** The source of `minEpoch`, which is down at first. */
  function outage() {
    const source = {
      isUp: false,
      onCall: (): void => undefined,
      minEpoch: async () => {
        source.onCall();
        if (source.isUp) return 41;
        throw new Error('503');
      },
    };
    return source;
  }

  it('E14a: the cluster elects a leader once minEpoch works', async () => {
    const source = outage();
    const sim = start({ minEpoch: source.minEpoch });
    await sim.run(60_000);
    expect(leaderOf(sim)).toBeNull();
    source.isUp = true;
    const leader = await nextLeader(sim, undefined, 11_000);
    expect(sim.node(leader).leadership.epoch).toBeGreaterThan(41);
    for (const id of sim.ids)
      expect(eventsOf(sim, id, 'fault')).toMatchObject([{ code: 'callback-failed' }]);
  });

  it('E14a: retries back off from 0.5 s to 10 s, and end with the node', async () => {
    const source = outage();
    const sim = start({
      jitter: false,
      nodes: ['n1', 'n2', { id: 'n3', minEpoch: source.minEpoch }],
    });
    const times: number[] = [];
    source.onCall = () => void times.push(sim.now);
    await sim.run(40_000);
    sim.leave('n3');
    await sim.run(60_000);
    const seconds = times.filter((at) => at > 100).map((at) => Math.round(at / 100) / 10);
    expect(seconds).toEqual([0.5, 1.5, 3.5, 7.5, 15.5, 25.5, 35.5]);
  });

  it.each([true, false])(
    'E14b: the node is no candidate meanwhile, and then follows setCandidacy(%s)',
    async (isCandidate) => {
      const source = outage();
      const sim = start({ nodes: ['n1', 'n2', { id: 'n3', minEpoch: source.minEpoch }] });
      const candidacy = () => sim.node('n1').members.find(({ id }) => id === 'n3')?.candidate;
      await sim.run(5000);
      sim.node('n3').leadership.setCandidacy(isCandidate);
      await sim.run(5000);
      expect(candidacy()).toBe(false);
      source.isUp = true;
      await sim.run(12_000);
      expect(candidacy()).toBe(isCandidate);
    },
  );
});
