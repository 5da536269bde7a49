import { describe, expect, it } from 'vitest';
import { keepBlocking } from '../../../../test-support/slow-members.ts';
import { service } from '../../src/features/service/index.ts';
import type { Feature } from '../../src/node/feature.ts';
import type { Simulation } from '../../src/testing/index.ts';
import { ENGINES, faultsOf, settle } from '../features/service/simulated-service.ts';
import { leaderOf, start, termsWithin } from './handovers.ts';

const MINUTE = 60_000;
const handoversOf = (sim: Simulation, id: string) =>
  sim
    .node(id)
    .inspect()
    .handovers.map(({ reason, target, outcome }) => `${reason} ${target} ${outcome}`);

/** A feature that always wants every other member to lead. */
function restless(sim: Simulation, id: string): Feature {
  return { propose: () => ({ reason: 'work-stuck', targets: sim.node(id).members }) };
}

it('A3a: failed transfers to a member that keeps blocking back off', async () => {
  const sim = await start({ engine: 'mesh' });
  // Each transfer starts in a break, and its offer arrives during the next block.
  sim.net.latency([200, 200]);
  sim.node('n1').features.add(restless(sim, 'n1'));
  keepBlocking(sim, ['n2'], { blockMs: 7000, breakMs: 300 });

  await sim.run(2 * MINUTE);
  expect(handoversOf(sim, 'n1').length).toBeLessThanOrEqual(5);
  expect(new Set(handoversOf(sim, 'n1'))).toEqual(new Set(['work-stuck n2 failed']));
});

describe.each(ENGINES)('the handover policy over the %s engine', (engine) => {
  it('A2: preferVisible waits until the visible member has the working services', async () => {
    const sim = await start({ engine, preferVisible: { afterMs: 1000 } });
    service(sim.node('n1'), 'db', () => ({}));
    sim.hide('n1');
    expect(await termsWithin(sim, MINUTE)).toBe(0);
    service(sim.node('n2'), 'db', () => ({}));
    expect(await termsWithin(sim, 2000)).toBe(1);
  });

  it('A3, A4: a failed transfer is recorded, and retried with another target', async () => {
    const sim = await start({ engine, nodes: 3 });
    sim.pause('n2');
    sim.node('n1').features.add(restless(sim, 'n1'));
    await sim.runUntil(() => leaderOf(sim) === 'n3', { withinMs: 12_000 });
    await sim.run(1000);
    expect(handoversOf(sim, 'n1')).toEqual(['work-stuck n2 failed', 'work-stuck n3 succeeded']);
    expect(sim.node('n1').inspect().handovers[0]?.error).toContain('"n2" did not take over');
  });

  it('A3: members that all want to hand over do so less and less often', async () => {
    const sim = await start({ engine });
    for (const id of sim.ids) sim.node(id).features.add(restless(sim, id));
    expect(await termsWithin(sim, 30 * MINUTE)).toBeLessThanOrEqual(18);
    expect(await termsWithin(sim, 30 * MINUTE)).toBeLessThanOrEqual(3);
    expect(leaderOf(sim)).toBeDefined();
  });

  it('A3b: a service that failed everywhere for long moves to a newcomer immediately', async () => {
    const sim = await start({ engine });
    const broken = () => Promise.reject(new Error('broken release'));
    for (const id of sim.ids) service(sim.node(id), 'db', broken);
    await sim.run(30 * MINUTE);
    await sim.runUntil(() => leaderOf(sim) === 'n1', { withinMs: MINUTE });
    await sim.runUntil(() => leaderOf(sim) === 'n2', { withinMs: MINUTE });
    const db = service(sim.add('n3'), 'db', () => ({ who: () => 'n3' }));
    await sim.run(5000);
    expect(leaderOf(sim)).toBe('n3');
    expect(await settle(sim, db.who())).toBe('n3');
  });

  it('A6a: a member that once failed to take over still gets its turns', async () => {
    const sim = await start({ engine, nodes: 3 });
    const attempts: string[] = [];
    for (const id of sim.ids)
      service(sim.node(id), 'db', () => Promise.reject(new Error(`${attempts.push(id)}`)));
    await sim.run(5 * MINUTE);
    await sim.runUntil(() => leaderOf(sim) === 'n2');
    await sim.runUntil(() => leaderOf(sim) === 'n3');
    await sim.run(19_900);
    sim.pause('n1');
    await sim.run(8000);
    sim.resume('n1');
    expect(handoversOf(sim, 'n3')).toContain('service-failed n1 failed');
    attempts.length = 0;
    await sim.run(MINUTE);
    expect(new Set(attempts)).toEqual(new Set(sim.ids));
  });

  it('A3a: a problem that no handover can solve does not slow down the others', async () => {
    const sim = await start({ engine, preferVisible: { afterMs: 1000 } });
    for (const id of sim.ids) {
      const propose = () => ({ reason: 'service-missing', targets: [] }) as const;
      sim.node(id).features.add({ propose });
    }
    for (let turn = 0; turn < 10; turn++) {
      const [from, to] = turn % 2 ? (['n2', 'n1'] as const) : (['n1', 'n2'] as const);
      sim.hide(from);
      sim.show(to);
      await sim.run(4000);
      expect(leaderOf(sim)).toBe(to);
    }
  });

  it('A1, A2: a feature that vetoes every member keeps the leader in place', async () => {
    const sim = await start({ engine });
    sim.node('n1').features.add({ veto: () => 'it is a test' });
    sim.node('n1').features.add(restless(sim, 'n1'));
    expect(await termsWithin(sim, 10 * MINUTE)).toBe(0);
    expect(leaderOf(sim)).toBe('n1');
    expect(handoversOf(sim, 'n1')).toEqual(['work-stuck n2 vetoed']);
    // The application has the last word.
    await settle(sim, sim.node('n1').leadership.transfer('n2'));
    expect(leaderOf(sim)).toBe('n2');
  });

  it.each([
    ['propose', 'n2'],
    ['veto', 'n1'],
    ['start', 'n2'],
    ['drain', 'n2'],
    ['flush', 'n2'],
  ])('A5: a feature whose %s() throws is reported, and %s leads', async (hook, leader) => {
    const sim = await start({ engine });
    const { features } = sim.node('n1');
    features.add({
      [hook]: () => {
        throw new Error('bug');
      },
    });
    features.add(restless(sim, 'n1'));
    expect(await termsWithin(sim, 10 * MINUTE)).toBe(leader === 'n1' ? 0 : 1);
    expect(leaderOf(sim)).toBe(leader);
    expect(faultsOf(sim, 'n1')).toEqual(['internal-error']);
  });
});
