// The project's founding requirements, one test each, through the public API only.
// A change that has to remove one of these tests removes a required feature.
import { highestId, oldestNode, type QuorumOptions, quorum, type Term } from '@doyen/core';
import { memoryFence } from '@doyen/core/fence';
import { service } from '@doyen/core/service';
import { type SimulateOptions, type Simulation, simulate } from '@doyen/core/testing';
import { describe, expect, it } from 'vitest';
import { state } from '../../src/features/service/state.ts';

const IDS = ['a', 'b', 'c'];

async function start(options: Partial<SimulateOptions> = {}): Promise<Simulation> {
  const sim = simulate({ seed: 1, nodes: IDS, jitter: false, ...options });
  await sim.run(15_000);
  return sim;
}

const voting = (options: Partial<QuorumOptions> = {}) => ({
  election: () => quorum({ voters: IDS, ...options }),
});
const leaders = (sim: Simulation) => sim.running.filter((id) => sim.node(id).leadership.isSelf);
const epochOf = (sim: Simulation, id: string) => sim.node(id).leadership.epoch;
const eventsOf = (sim: Simulation, id: string, type: string) =>
  sim.node(id).events.filter((event) => event.type === type);

function termOf(sim: Simulation, id: string): Promise<Term> {
  // If only this member wanted the job, leadership would keep returning to it.
  for (const other of sim.running) void sim.node(other).leadership.lead(() => undefined);
  return new Promise((resolve) => void sim.node(id).leadership.lead(resolve));
}

/** Cuts one node off for a minute, then lets the cluster settle. */
async function isolateAndHeal(sim: Simulation, id: string): Promise<void> {
  sim.net.partition([[id]]);
  await sim.run(60_000);
  sim.net.heal();
  await sim.run(30_000);
}

describe('leader election', () => {
  it('exposes the leader, isSelf and the epoch, and reports every change', async () => {
    const sim = await start();
    const { leadership } = sim.node('b');
    const changes: unknown[] = [];
    leadership.addEventListener('change', ({ leader, epoch }) => changes.push([leader?.id, epoch]));
    expect([leadership.current?.id, leadership.isSelf, leadership.epoch]).toEqual(['a', false, 1]);
    sim.leave('a');
    await sim.run(1000);
    expect([leadership.current?.id, leadership.isSelf, leadership.epoch]).toEqual(['b', true, 2]);
    expect(changes).toEqual([
      [undefined, 1],
      ['b', 2],
    ]);
  });

  it('elects the oldest node by default, or the highest id', async () => {
    const winner = async (startTimes: number[], options: Partial<SimulateOptions> = {}) => {
      const nodes = IDS.map((id, index) => ({ id, startedAt: startTimes[index] ?? 0 }));
      return leaders(await start({ nodes, ...options }));
    };
    expect(await winner([30, 10, 20])).toEqual(['b']);
    expect(await winner([0, 30, 20], { election: oldestNode }), 'unstamped is youngest').toEqual([
      'c',
    ]);
    expect(await winner([20, 10, 10]), 'ties go to the lowest id').toEqual(['b']);
    expect(await winner([10, 20, 30], { election: highestId })).toEqual(['c']);
  });

  it('does not let a node take over by restarting or rejoining', async () => {
    const sim = await start();
    sim.restart('a');
    await sim.run(30_000);
    expect(leaders(sim)).toEqual(['b']);
    await isolateAndHeal(sim, 'c');
    expect(leaders(sim)).toEqual(['b']);
  });

  it('only raises epochs, and rejects stale claims and messages', async () => {
    const sim = await start();
    const staleTerm = await termOf(sim, 'a');
    const received: string[] = [];
    for (const type of ['message', 'stale'] as const) {
      sim
        .node('c')
        .channel('orders')
        .addEventListener(type, () => received.push(type));
    }
    await isolateAndHeal(sim, 'a');
    staleTerm.channel('orders').send('c', Uint8Array.of(1));
    await sim.run(1000);
    expect([leaders(sim), received]).toEqual([['b'], ['stale']]);
    const terms = eventsOf(sim, 'c', 'change').filter(({ leader }) => leader);
    expect(terms.map(({ epoch }) => epoch)).toEqual([1, 2]);
  });

  it('breaks ties by nodeCount, then createdAt, without ping-pong', async () => {
    const room = { nodeCount: 2, createdAt: 100 };
    const cases = [
      { solo: { nodeCount: 1, createdAt: 1 }, winner: 'a' },
      { solo: { nodeCount: 3, createdAt: 200 }, winner: 'c' },
      { solo: { nodeCount: 2, createdAt: 200 }, winner: 'a' },
      { solo: { nodeCount: 2, createdAt: 1 }, winner: 'c' },
    ];
    for (const { solo, winner } of cases) {
      const sim = await start({
        started: ({ id, leadership }) => leadership.setTiebreaker(() => (id === 'c' ? solo : room)),
      });
      await isolateAndHeal(sim, 'c');
      await sim.run(60_000);
      expect(leaders(sim)).toEqual([winner]);
      expect(epochOf(sim, winner)).toBeLessThanOrEqual(3);
    }
  });

  // demo/e2e/computation.spec.ts shows the same on the demo's picture page.
  it('continues a computation at a higher epoch when its leader is killed', async () => {
    const sim = await start();
    const [, , progress] = IDS.map((id) => {
      const steps = state<number[]>(sim.node(id), 'steps', []);
      void sim.node(id).leadership.lead(async (term) => {
        while (steps.value.length < 4) {
          await sim.sleep(1000, { node: id });
          steps.set(term, [...steps.value, term.epoch]);
        }
      });
      return steps;
    });
    await sim.run(2700);
    sim.crash('a');
    await sim.run(15_000);
    expect(progress?.value).toEqual([1, 1, 2, 2]);
  });
});

describe('membership', () => {
  it('tracks reachability, suspects for 20 s, readmits, and evicts immediately on a leave', async () => {
    const sim = await start();
    const seenByA = (id: string) => sim.node('a').members.find((member) => member.id === id);
    sim.net.cut('a', 'c');
    await sim.run(30_000);
    expect(seenByA('c')).toMatchObject({ status: 'alive', link: 'relayed' });

    sim.net.partition([['c']]);
    await sim.runUntil(() => seenByA('c')?.status === 'suspect');
    expect(await sim.runUntil(() => !seenByA('c'))).toBeCloseTo(20_000, -3);
    sim.net.heal();
    await sim.runUntil(() => seenByA('c')?.status === 'alive');
    expect(eventsOf(sim, 'a', 'memberjoin').filter(({ member }) => member === 'c')).toHaveLength(2);

    const disposed = sim.node('b')[Symbol.asyncDispose]();
    expect(await sim.runUntil(() => !seenByA('b'))).toBeLessThan(100);
    await sim.run(2000);
    await disposed;
    expect(sim.node('b').state).toBe('left');
    expect(eventsOf(sim, 'a', 'memberleave').map(({ reason }) => reason)).toEqual([
      'evicted',
      'leave',
    ]);
  });
});

describe('the term protocol', () => {
  /** `c` has newer evidence than `b`, which ranks before it. */
  const withEvidence = (options: Partial<QuorumOptions> = {}) => ({
    ...voting(),
    nodes: IDS.map((id) => ({
      id,
      ...voting({ evidence: () => (id === 'b' ? 1 : 7), ...options }),
    })),
  });

  async function failOver(options: Partial<SimulateOptions>) {
    const sim = await start(options);
    sim.crash('a');
    return { sim, elapsedMs: await sim.runUntil(() => leaders(sim).length > 0) };
  }

  it('elects one up-to-date leader per persisted term, and only with a quorum', async () => {
    const sim = await start(withEvidence());
    const oldTerm = await termOf(sim, 'a');
    sim.net.partition([['a']]);
    await sim.run(20_000);
    expect([leaders(sim), oldTerm.signal.aborted]).toEqual([['c'], true]);
    sim.net.heal();
    await sim.run(10_000);
    expect(sim.node('a').leadership.current?.id).toBe('c');

    const epoch = epochOf(sim, 'c');
    for (const id of IDS) sim.restart(id);
    await sim.run(20_000);
    expect(leaders(sim)).toHaveLength(1);
    expect(epochOf(sim, 'a')).toBeGreaterThan(epoch);
  });

  it('can tune the randomized timeout, eligibility, pre-vote and backoff', async () => {
    const timings: number[] = [];
    for (const seed of [1, 2, 3, 4]) {
      const options = { seed, jitter: true, ...voting({ electionTimeoutMs: [6000, 9000] }) };
      const sim = await start(options);
      sim.crash(leaders(sim)[0] as string);
      timings.push(await sim.runUntil(() => leaders(sim).length > 0));
    }
    expect(Math.min(...timings)).toBeGreaterThan(5400);
    expect(Math.max(...timings) - Math.min(...timings)).toBeGreaterThan(500);

    expect(leaders((await failOver(withEvidence({ compareEvidence: () => 0 }))).sim)).toEqual([
      'b',
    ]);

    // Without pre-vote, each failed campaign of an isolated node uses up an epoch.
    const epochAfterOutage = async (options: Partial<QuorumOptions>) => {
      const sim = await start(voting(options));
      await isolateAndHeal(sim, 'c');
      return epochOf(sim, 'c');
    };
    const eager = { preVote: false, backoffFactor: 4 };
    const withBackoff = await epochAfterOutage({ ...eager, maxBackoffMs: 60_000 });
    expect(await epochAfterOutage({ preVote: true })).toBe(1);
    expect(withBackoff).toBeGreaterThan(1);
    expect(await epochAfterOutage({ ...eager, maxBackoffMs: 4000 })).toBeGreaterThan(withBackoff);
  });

  it('recovers the newest evidence and state before a new leader acts', async () => {
    const sim = await start(withEvidence());
    const [onA] = ['a', 'b'].map((id) => state(sim.node(id), 'checkpoint', 0));
    void sim.node('a').leadership.lead((term) => onA?.set(term, 7));
    await sim.run(1000);
    sim.crash('a');
    const onC = state(sim.node('c'), 'checkpoint', 0);
    let seen: unknown;
    void sim.node('c').leadership.lead(({ evidence }) => {
      seen = { evidence, checkpoint: onC.value };
    });
    await sim.run(20_000);
    expect(seen).toEqual({ evidence: 7, checkpoint: 7 });
  });

  it('stamps effects and calls with the term, which a leader can confirm', async () => {
    const sim = await start(voting());
    const fence = memoryFence();
    const oldTerm = await termOf(sim, 'a');
    const [, , api] = IDS.map((id) =>
      service(sim.node(id), 'store', ({ token }) => ({
        write: (_: undefined, call) => fence.admit(token, () => call.epoch),
      })),
    );
    await Promise.all([oldTerm.confirm(), sim.run(1000)]);
    await isolateAndHeal(sim, 'a');
    const [epoch] = await Promise.all([api?.write(), sim.run(1000)]);
    expect(epoch).toBe(2);
    await expect(oldTerm.confirm()).rejects.toMatchObject({ code: 'leadership-lost' });
    await expect(fence.admit(oldTerm.token, () => 0)).rejects.toMatchObject({ code: 'fenced' });
  });

  // `npm run example` plays this with real processes.
  it("fences a partitioned job manager's late checkpoint", async () => {
    const sim = await start(voting());
    const store = memoryFence();
    const checkpoints: string[] = [];
    const write = (term: Term, id: string) =>
      store.admit(term.token, () => void checkpoints.push(id));
    for (const id of IDS)
      void sim.node(id).leadership.lead((term) => write(term, id), { fences: [store] });
    const oldTerm = await termOf(sim, 'a');
    sim.net.partition([['a']]);
    await sim.run(15_000);
    await expect(write(oldTerm, 'a, late')).rejects.toMatchObject({ code: 'fenced' });
    sim.net.heal();
    await sim.run(10_000);
    expect([checkpoints, sim.node('a').leadership.current?.id]).toEqual([['a', 'b'], 'b']);
  });
});
