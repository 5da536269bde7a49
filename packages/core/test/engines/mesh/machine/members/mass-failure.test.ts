import { describe, expect, it } from 'vitest';
import { fixedSeeds } from '../../../../../../../test-support/fault-schedules/schedule-count.ts';
import { eventsOf, follows, settled } from '../../../../../../../test-support/simulated-cluster.ts';
import type { Simulation } from '../../../../../src/testing/index.ts';

/** `webrtc()` probes signaling once a link has been silent for 2.5 s. This adds a round trip. */
const PROBED_MS = 2600;

/** Reports what `webrtc()` does when a peer's link has stalled and the signaling server answers. */
function hintSilent(sim: Simulation, ids: readonly string[]): void {
  for (const id of ids) for (const hint of ['present', 'silent'] as const) sim.hint(id, hint);
}

/** Crashes the leader and its successors silently, and returns the time until the rest agree. */
async function failoverMs(nodes: number, lost: number, seed: number): Promise<number> {
  const sim = await settled({ nodes, seed }, 'n1');
  const victims = sim.ids.slice(0, lost);
  for (const id of victims) sim.crash(id);
  await sim.run(PROBED_MS);
  hintSilent(sim, victims);
  const hasAgreed = () => sim.running.some((id) => follows(sim, id));
  return PROBED_MS + (await sim.runUntil(hasAgreed, { withinMs: 30_000 }));
}

describe.each(fixedSeeds(3))('while the signaling server answers, seed %i', (seed) => {
  it.each([
    [4, 2],
    [6, 3],
    [6, 4],
    [10, 5],
  ])('M10b: if of %i devices %i vanish, the rest have a leader within 5 s', async (nodes, lost) => {
    expect(await failoverMs(nodes, lost, seed)).toBeLessThan(5000);
  });

  it.each([2, 4])('M17a: the lone survivor of %i devices waits about 12 s', async (nodes) => {
    const waitedMs = await failoverMs(nodes, nodes - 1, seed);
    expect(waitedMs).toBeGreaterThan(10_000);
    expect(waitedMs).toBeLessThan(13_000);
  });
});

describe('two successors that lose their uplink together', () => {
  it.each([
    [10_000, 'never answers'],
    [18_000, 'never answers'],
    [5000, 'answers 4 s before the links recover'],
    [14_000, 'answers 4 s before the links recover'],
  ])('M10b: keep their leader for %i ms, if the signaling server %s', async (outageMs, server) => {
    const sim = await settled({ nodes: 6 }, 'n1');
    const at = sim.now;
    const others = ['n1', 'n4', 'n5', 'n6'];
    sim.net.partition([['n2', 'n3'], others]);
    await sim.run(outageMs);
    expect(sim.node('n2').state).toBe('isolated');
    if (server !== 'never answers') {
      hintSilent(sim, others);
      await sim.run(4000);
    }
    sim.net.heal();
    await sim.run(10_000);
    for (const id of sim.ids) expect(eventsOf(sim, id, 'change', at)).toEqual([]);
  });
});
