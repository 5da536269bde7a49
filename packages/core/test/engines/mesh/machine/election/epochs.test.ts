// An implausible epoch from a member, store or fence must not leave the cluster leaderless.
import { describe, expect, it } from 'vitest';
import {
  highestId,
  oldestNode,
} from '../../../../../src/engines/mesh/machine/election/strategy.ts';
import { quorum } from '../../../../../src/engines/mesh/quorum.ts';
import { memoryStore, type Store } from '../../../../../src/store/index.ts';
import type { SimulateOptions, Simulation } from '../../../../../src/testing/simulator/simulate.ts';
import { simulate } from '../../../../../src/testing/simulator/simulate.ts';

const IDS = ['n1', 'n2', 'n3'];
const ELECTIONS: [string, SimulateOptions['election']][] = [
  ['oldestNode()', () => oldestNode()],
  ['highestId()', () => highestId()],
  ['quorum()', () => quorum({ voters: IDS })],
];
/** The highest encodable epoch, some below it, and one that is implausible only at today's date. */
const ABSURD = [2 ** 53 - 2 ** 32, 2 ** 53 - 2 ** 32 - 1, 2 ** 53 - 2 ** 33, 2 ** 52, 2 ** 51];
/** The highest plausible epoch when a simulation starts: microseconds since 1970. */
const MAX_BELIEVED = 1_800_000_000_000_000;
/** A clock offset at which every encodable epoch is plausible. */
const FAR_FUTURE_MS = 1000 * 365 * 86_400_000;

/** Starts three nodes that persist their epochs or votes across restarts. */
function kept(election: SimulateOptions['election'], stores = storesOf(IDS)): Simulation {
  const nodes = IDS.map((id) => ({ id, store: stores[id] as Store }));
  return simulate({ seed: 1, nodes, ...(election && { election }) });
}

function storesOf(ids: readonly string[]): Record<string, Store> {
  return Object.fromEntries(ids.map((id) => [id, memoryStore()]));
}

/** Waits until all of `ids` agree on an epoch and a leader among them. Returns the leader. */
async function led(sim: Simulation, ids = IDS): Promise<string> {
  const leaderOf = () => ids.find((id) => sim.node(id).leadership.isSelf);
  await sim.runUntil(() => {
    const leader = leaderOf();
    if (leader === undefined) return false;
    const { epoch } = sim.node(leader).leadership;
    return ids.every((id) => {
      const { current, epoch: known } = sim.node(id).leadership;
      return current?.id === leader && known === epoch;
    });
  });
  return leaderOf() as string;
}

/** Starts work on every node that is fenced unless its epoch exceeds `highestEpoch`. */
function workBehind(sim: Simulation, highestEpoch: number) {
  const tries: number[] = [];
  const done: number[] = [];
  for (const id of sim.running) {
    const work = ({ epoch }: { readonly epoch: number }) => {
      tries.push(epoch);
      if (epoch <= highestEpoch)
        throw Object.assign(new Error('refused'), { code: 'fenced', highestEpoch });
      done.push(epoch);
    };
    void sim
      .node(id)
      .leadership.lead(work)
      .catch(() => undefined);
  }
  return { tries, done };
}

/** Checks that a leader is elected after a leader crash and after a full restart. */
async function goesOn(sim: Simulation): Promise<void> {
  const leader = await led(sim);
  sim.crash(leader);
  await led(
    sim,
    IDS.filter((id) => id !== leader),
  );
  for (const id of IDS) sim.restart(id);
  await led(sim);
}

const faultsOf = (sim: Simulation) =>
  IDS.flatMap((id) => sim.node(id).events.filter(({ type }) => type === 'fault'));

describe.each(ELECTIONS)('under %s', (_, election) => {
  it.each(ABSURD)(
    'E11, X2: a fence that reports the implausible epoch %d does not depose the leader',
    async (highestEpoch) => {
      const sim = kept(election);
      const leader = await led(sim);
      const { epoch } = sim.node(leader).leadership;
      const { tries } = workBehind(sim, highestEpoch);
      // After this the work has failed for long enough to get a turn on another member (J1b).
      await sim.run(9500);
      expect(tries.length).toBeGreaterThan(1);
      expect(new Set(tries)).toEqual(new Set([epoch]));
      expect(faultsOf(sim).slice(0, 2)).toMatchObject([
        { code: 'epoch-out-of-reach' },
        { code: 'work-failed' },
      ]);
      expect(await led(sim)).toBe(leader);
      await goesOn(sim);
      expect(Math.max(...IDS.map((id) => sim.node(id).leadership.epoch))).toBeLessThan(100);
    },
  );

  it.each([2 ** 20 + 5, 1_800_000_000_000, 2 ** 50, MAX_BELIEVED])(
    "E11, X2: work resumes above a fence's high-water mark of %d",
    async (highestEpoch) => {
      const sim = kept(election);
      await led(sim);
      const { done } = workBehind(sim, highestEpoch);
      await sim.runUntil(() => done.length > 0);
      expect(done).toEqual([highestEpoch + 1]);
      await led(sim);
      await goesOn(sim);
      // A newcomer that has seen neither the fence nor earlier leaders adopts the same epoch.
      sim.add('n4', { voter: false });
      await led(sim, [...IDS, 'n4']);
      expect(sim.node('n4').leadership.epoch).toBeGreaterThan(highestEpoch);
    },
  );

  it('E11: a member with implausible epochs does not leave the others leaderless', async () => {
    const sim = kept(election);
    await led(sim);
    // Its clock is centuries ahead, so it accepts this minimum epoch and announces it.
    const minEpoch = async () => 2 ** 53 - 2 ** 33;
    sim.add('n9', { startedAt: 1, clock: { jumpMs: FAR_FUTURE_MS }, minEpoch });
    await sim.run(30_000);
    sim.crash('n9');
    await goesOn(sim);
    expect(Math.max(...IDS.map((id) => sim.node(id).leadership.epoch))).toBeLessThan(100);
  });

  it('E11: an implausible minEpoch is ignored and reported', async () => {
    const minEpoch = async () => 2 ** 53 - 2 ** 32;
    const sim = simulate({ seed: 1, minEpoch, ...(election && { election }) });
    await led(sim);
    expect(faultsOf(sim).map(({ code }) => code)).toEqual(IDS.map(() => 'epoch-out-of-reach'));
  });
});

it('E4, E11: an implausible stored epoch is ignored and replaced', async () => {
  const stores = storesOf(IDS);
  const bytes = new TextEncoder().encode(String(2 ** 53 - 2 ** 32));
  for (const id of IDS) await stores[id]?.write(`sim\n${id}`, bytes, null);
  const sim = kept(() => oldestNode(), stores);
  await led(sim);
  await goesOn(sim);
  expect(sim.node('n1').leadership.epoch).toBeLessThan(100);
});
