import type { Simulation } from '@doyen/core/testing';
import { afterEach, expect, it, vi } from 'vitest';
import { SimTransport } from '../../../core/src/testing/simulator/sim-network.ts';
import { drive, listOn, room } from './room.ts';
import { heal } from './story.ts';

afterEach(() => void vi.restoreAllMocks());

/**
 * Records each distinct `status` and `unreachable` that subscribers see once the state is ready.
 */
function watch(sim: Simulation, id: string): string[] {
  const list = listOn(sim, id);
  const seen: string[] = [];
  const look = () => {
    const now = `${list.status} ${list.unreachable}`;
    if (list.status !== 'connecting' && now !== seen.at(-1)) seen.push(now);
  };
  look();
  list.subscribe(look);
  return seen;
}

/** A lone node whose signaling server has yet to answer, and is played by the test. */
async function loneNode() {
  const discovered = vi.spyOn(SimTransport.prototype, 'discovered').mockReturnValue();
  const { sim } = await room('devices', { nodes: 1 });
  const { handler } = discovered.mock.contexts[0] as SimTransport;
  const list = async (ids: string[], isAway = false) => {
    handler?.discovery(
      0,
      ids.map((id) => ({ id, instance: id, isAway })),
    );
    await sim.run(10);
  };
  return { sim, list, seen: watch(sim, 'n1') };
}

it.each([
  ['a guest', ['a'], 'a'],
  ['two tabs of a guest', ['a', 'b'], 'laptop'],
  ['two guests', ['a', 'b'], undefined],
])('R24a: is provisional for %s until the host is back', async (_, guests, device) => {
  const { sim, add } = await room('devices', { nodes: 1 });
  await add('n1', 'sold');
  sim.pause('n1');
  for (const id of guests) sim.add(id, { device: device ?? id });
  const views = guests.map((id) => watch(sim, id));
  await sim.run(20_000);
  for (const seen of views) expect(seen).toEqual(['provisional 1']);
  expect(sim.node('a').inspect().unreachable).toEqual(['n1']);
  const list = listOn(sim, 'a');
  const connectedValues = new Set<string>();
  list.subscribe((value) => list.status === 'connected' && connectedValues.add(value.join()));
  sim.resume('n1');
  await heal(sim);
  for (const seen of views) expect(seen.at(-1)).toBe('connected 0');
  expect([...connectedValues]).toEqual(['sold']);
});

it('R24e: a guest learns within about 3 s that it cannot reach the host', async () => {
  const { sim } = await room('devices', { nodes: 1 });
  sim.pause('n1');
  const list = listOn(sim, sim.add('guest').id);
  const counts: number[] = [];
  list.subscribe(() => counts.push(list.unreachable));
  await sim.run(3200);
  expect([counts.at(-1), list.isReady]).toEqual([1, false]);
});

it.each([false, true])('R24a: an ordinary join does not flicker (relayed: %s)', async (isCut) => {
  const { sim } = await room('devices', { nodes: 2, latencyMs: [50, 200] });
  sim.add('guest');
  if (isCut) sim.net.cut('guest', 'n1');
  const views = sim.ids.map((id) => watch(sim, id));
  await drive(sim, listOn(sim, 'guest').ready());
  await sim.run(20_000);
  for (const seen of views) expect(seen).toEqual(['connected 0']);
});

it('R24a: is provisional until a server answers, and once a newcomer is overdue', async () => {
  const { sim, list, seen } = await loneNode();
  await list([]);
  await list(['guest']);
  await sim.run(4900);
  expect(seen).toEqual(['provisional 0', 'connected 0']);
  await sim.run(1200);
  await list(['guest'], true);
  expect(seen.slice(2)).toEqual(['provisional 1', 'connected 0']);
});

it('R24b: a lone newcomer counts a member that the server expects back', async () => {
  const { list, seen } = await loneNode();
  await list(['host'], true);
  await list([]);
  expect(seen).toEqual(['provisional 0', 'provisional 1', 'connected 0']);
});

it('R24b: a peer that returns to the server has time to connect again', async () => {
  const { sim, list, seen } = await loneNode();
  await list([]);
  await list(['phone'], true);
  await sim.run(10_000);
  await list(['phone']);
  await sim.run(4000);
  expect(seen).toEqual(['provisional 0', 'connected 0']);
});
