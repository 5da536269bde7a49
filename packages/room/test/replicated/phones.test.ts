import type { Simulation } from '@doyen/core/testing';
import { describe, expect, it } from 'vitest';
import { termOf } from '../../../../test-support/simulated-cluster.ts';
import { drive, listOn, room } from './room.ts';
import { healTo, leaderOf, watchRollbacks } from './story.ts';

/** `webrtc()` probes signaling once a link has been silent for 2.5 s. This adds a round trip. */
const PROBED_MS = 2600;

async function roomOf(nodes: number) {
  const { sim } = await room('devices', { nodes, latencyMs: [10, 60] });
  for (const id of sim.ids) sim.hint(id, 'present');
  return sim;
}

/** Stops the phones, and returns how long the others then wait for an action. */
async function lock(
  sim: Simulation,
  phones: readonly string[],
  { how = 'pause' as 'pause' | 'freeze', hiddenMs = 1000, hasSignaling = true } = {},
): Promise<number> {
  for (const id of phones) sim.hide(id);
  await sim.run(hiddenMs);
  for (const id of phones) sim[how](id);
  const lockedAt = sim.now;
  const others = sim.ids.filter((id) => !phones.includes(id));
  const calls = Promise.all(others.map((id) => listOn(sim, id).actions.add(id)));
  await sim.run(PROBED_MS);
  if (hasSignaling) for (const id of phones) sim.hint(id, 'silent');
  await drive(sim, calls);
  return sim.now - lockedAt;
}

describe.each(['pause', 'freeze'] as const)('phones that lock (%s)', (how) => {
  it.each([
    [2, ['n1']],
    [2, ['n2']],
    [3, ['n1']],
    [3, ['n2', 'n3']],
    [4, ['n1']],
    [4, ['n1', 'n2']],
    [4, ['n2', 'n3', 'n4']],
  ])('M22: a room of %i waits under 4 s for %j, and loses nothing', async (nodes, phones) => {
    const sim = await roomOf(nodes);
    const rollbacks = watchRollbacks(sim);
    expect(await lock(sim, phones, { how })).toBeLessThan(4000);
    await sim.run(7000);
    const awake = sim.ids.find((id) => !phones.includes(id)) as string;
    const { value } = listOn(sim, awake);
    // The suspicion window has not changed.
    expect(sim.node(awake).members).toHaveLength(nodes);
    expect(sim.node(awake).state).toBe('joined');
    for (const id of phones) sim[how === 'pause' ? 'resume' : 'thaw'](id);
    await healTo(sim, value);
    expect(rollbacks).toEqual({});
  });
});

it.each([
  ['that has been hidden for over 30 s', { hiddenMs: 32_000 }],
  ["while the guest's own signaling does not answer", { hasSignaling: false }],
])('M22: a host %s gets the usual time', async (_, options) => {
  const sim = await roomOf(2);
  const waitedMs = await lock(sim, ['n1'], options);
  expect(waitedMs).toBeGreaterThan(5000);
  const remainingMs = await sim.runUntil(() => leaderOf(sim, 'n2') !== 'n1');
  expect(waitedMs + remainingMs).toBeGreaterThan(10_000);
});

it.each([
  ['is visible again', (sim: Simulation) => sim.show('n1')],
  ['has long been hidden', (sim: Simulation) => sim.run(60_000)],
])('M22: a host that %s keeps its term through a short silence', async (_, proceed) => {
  const sim = await roomOf(2);
  const { epoch } = sim.node('n2').leadership;
  sim.hide('n1');
  await sim.run(1000);
  await proceed(sim);
  await sim.run(1000);
  sim.net.cut('n1', 'n2');
  await sim.run(PROBED_MS);
  sim.hint('n1', 'silent');
  await sim.run(1500);
  await healTo(sim, []);
  expect([leaderOf(sim, 'n2'), sim.node('n2').leadership.epoch]).toEqual(['n1', epoch]);
});

it('M22: a host that was once suspended keeps its term through a later outage', async () => {
  const sim = await roomOf(2);
  await lock(sim, ['n2']);
  sim.resume('n2');
  sim.show('n2');
  await sim.run(3000);
  await drive(sim, sim.node('n1').leadership.transfer('n2'));
  await sim.run(2000);
  const { epoch } = sim.node('n1').leadership;

  sim.net.cut('n1', 'n2');
  await sim.run(4000);
  expect(sim.node('n1').leadership).toMatchObject({
    current: { id: 'n2', status: 'suspect' },
    epoch,
  });
});

it.each([2, 3, 4])(
  'E8: a long-hidden leader of %i keeps its job through stalls of 2 s',
  async (nodes) => {
    const sim = await roomOf(nodes);
    const term = await termOf(sim, 'n1');
    sim.hide('n1');
    await sim.run(60_000);
    for (let round = 0; round < 10; round += 1) {
      sim.pause('n1');
      await sim.run(2000);
      sim.hint('n1', 'silent');
      sim.resume('n1');
      await sim.run(5000 + 110 * round);
    }
    expect(term.signal.aborted).toBe(false);
  },
);
