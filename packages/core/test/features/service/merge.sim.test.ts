import { describe, expect, it } from 'vitest';
import { fixedSeeds, halved } from '../../../../../test-support/fault-schedules/schedule-count.ts';
import { state } from '../../../src/features/service/state.ts';
import { highestId, oldestNode, type Term } from '../../../src/index.ts';
import { type SimulateOptions, simulate } from '../../../src/testing/simulator/simulate.ts';
import { simulateService, watch } from './simulated-service.ts';

/** Six members share one state, except `stateless`. */
async function room(options: Partial<SimulateOptions>, stateless = '') {
  const terms = new Map<string, Term>();
  const seen = new Map<string, string[]>();
  const onMerged = new Map<string, string>();
  const sim = simulate({
    seed: 1,
    nodes: 6,
    ...options,
    started(node) {
      node.leadership.lead((term) => void terms.set(node.id, term)).catch(() => undefined);
      if (node.id === stateless) return;
      const shared = state(node, 'value', 'initial');
      seen.set(node.id, []);
      shared.addEventListener('change', () => seen.get(node.id)?.push(shared.value));
      node.leadership.addEventListener('change', ({ reason }) => {
        if (reason === 'merged') onMerged.set(node.id, shared.value);
      });
    },
  });
  await sim.run(5000);
  const stateOf = (id: string) => state(sim.node(id), 'value', 'initial');
  const values = () => sim.running.filter((id) => seen.has(id)).map((id) => stateOf(id).value);
  return {
    sim,
    seen,
    onMerged,
    async set(id: string, value: string) {
      stateOf(id).set(terms.get(id) as Term, value);
      await sim.run(500);
    },
    async transfer(from: string, to: string) {
      await Promise.all([sim.node(from).leadership.transfer(to), sim.run(3000)]);
    },
    /** Heals the partition, and checks the value before and after the winner crashes. */
    async expectAfterHeal(winner: string, value: string) {
      sim.net.heal();
      await sim.run(15_000);
      expect(sim.running.filter((id) => sim.node(id).leadership.isSelf)).toEqual([winner]);
      expect(new Set(values())).toEqual(new Set([value]));
      sim.crash(winner);
      await sim.run(10_000);
      expect(new Set(values())).toEqual(new Set([value]));
    },
  };
}

describe.each([
  { epoch: 'a lower', successors: [] },
  { epoch: 'the same', successors: ['n2'] },
  { epoch: 'a higher', successors: ['n2', 'n3'] },
])('when the winning side has $epoch epoch', ({ successors }) => {
  const winner = successors.at(-1) ?? 'n1';

  describe.each(['still leads', 'has resigned', 'has left'])('and the loser %s', (fate) => {
    it.each(['an older value', 'no value', 'a leader without states'])(
      'E20: its state survives with %s',
      async (variant) => {
        const stateless = variant === 'a leader without states' ? winner : '';
        const value = variant === 'no value' || stateless === 'n1' ? 'initial' : 'room';
        const { sim, set, transfer, seen, onMerged, expectAfterHeal } = await room({}, stateless);
        if (value === 'room') await set('n1', value);
        sim.node('n6').leadership.setCandidacy(false);
        sim.net.partition([['n5', 'n6']]);
        await sim.run(30_000);
        for (const [index, id] of successors.entries()) await transfer(`n${index + 1}`, id);
        await set('n5', 'loser');
        if (fate === 'has resigned') sim.node('n5').leadership.setCandidacy(false);
        if (fate === 'has left') sim.leave('n5');
        await sim.run(2000);
        await expectAfterHeal(winner, value);
        expect(onMerged.get('n6')).toBe('loser');
        expect(seen.get('n6')?.slice(-2)).toEqual(['loser', value]);
        expect(seen.get('n4')).not.toContain('loser');
      },
    );
  });
});

describe.each(halved([1, 2, 3]))('seed %i', (seed) => {
  it.each([false, true])(
    'E20: values that a disconnected host had queued are dropped (resigned: %s)',
    async (hasResigned) => {
      const { sim, set, expectAfterHeal } = await room({ seed });
      await set('n1', 'room');
      sim.net.partition([['n1']]);
      await sim.run(8000);
      for (const value of ['in flight', 'queued']) await set('n1', value);
      if (hasResigned) sim.node('n1').leadership.setCandidacy(false);
      await sim.run(3000);
      await expectAfterHeal('n2', 'room');
    },
  );

  it.each([
    { election: oldestNode, host: 'n1' },
    { election: highestId, host: 'n6' },
  ])('E18, E20: a tiebreaker lets one member beat $host', async ({ election, host }) => {
    const { sim, set, onMerged, expectAfterHeal } = await room({ seed, election });
    for (const id of sim.running)
      sim
        .node(id)
        .leadership.setTiebreaker(() => ({ nodeCount: id === 'n3' ? 9 : 1, createdAt: 1 }));
    sim.net.partition([['n3']]);
    await sim.run(30_000);
    await set(host, 'room');
    await expectAfterHeal('n3', 'initial');
    expect([...onMerged.values()]).toEqual(Array(5).fill('room'));
  });

  async function splitService() {
    let runs = 0;
    const staged = simulateService(
      'mesh',
      ({ sim }) => ({
        async work(ms: number) {
          runs += 1;
          await sim.sleep(ms);
          return 'done';
        },
      }),
      { seed, jitter: true },
    );
    await staged.sim.run(5000);
    staged.sim.net.partition([['n3']]);
    await staged.sim.run(seed * 12_000);
    return { ...staged, runs: () => runs };
  }

  it("E21: the winning side's calls run exactly once during a merge", async () => {
    const { sim, db, runs } = await splitService();
    const outcomes = [];
    for (let step = 0; step < 500; step++) {
      if (step === 50) sim.net.heal();
      outcomes.push(watch(db(step % 2 ? 'n1' : 'n2').work(300)));
      await sim.run(10);
    }
    expect(sim.node('n3').leadership.epoch).toBe(3);
    await sim.run(3000);
    expect(outcomes.map((outcome) => outcome()).filter((it) => it !== 'done')).toEqual([]);
    expect(runs()).toBe(500);
  });

  it.each([3000, 20_000])(
    'E21a: a merge does not prolong a handover that is waiting for a call of %i ms',
    async (callMs) => {
      const { sim, db } = await splitService();
      const running = watch(db('n2').work(callMs));
      await sim.run(500);

      sim.node('n1').leadership.setCandidacy(false);
      sim.net.heal();
      await sim.runUntil(() => running() !== 'pending');
      // The merge has interrupted the call. Its caller can have taken over by the time it hears that.
      const changes = sim.node('n1').events.filter(({ type }) => type === 'change');
      const terms = changes.flatMap(({ leader, epoch }) => (leader ? `${leader} ${epoch}` : []));
      expect(terms.join(', ')).toMatch(/^n1 1, n1 3(, n2 4)?$/);

      const next = watch(db('n2').work(0));
      await sim.run(2000);
      expect(next()).toBe('done');
    },
  );

  it('E21: a long call is interrupted so that the merge can finish', async () => {
    const { sim, db } = await splitService();
    const outcome = watch(db('n2').work(20_000));
    await sim.run(500);
    sim.net.heal();
    await sim.run(6000);
    expect(sim.node('n3').leadership.current?.id).toBe('n1');
    expect(outcome()).toBe('interrupted');
  });
});

it("E20: the losing value is readable even if the winner's has overtaken the news of the merge", async () => {
  for (const seed of fixedSeeds(40)) {
    const { sim, set, onMerged } = await room({ seed, nodes: 3, latencyMs: [1, 300] });
    const [winner = '', , loser = ''] = sim.ids.toSorted(
      (a, b) => Number(sim.node(b).leadership.isSelf) - Number(sim.node(a).leadership.isSelf),
    );
    sim.net.partition([[loser]]);
    await sim.runUntil(() => sim.node(loser).leadership.isSelf);
    await set(winner, 'winner');
    await set(loser, 'loser');
    sim.net.heal();
    await sim.run(10_000);
    expect(onMerged.get(loser), `seed ${seed}`).toBe('loser');
  }
});
