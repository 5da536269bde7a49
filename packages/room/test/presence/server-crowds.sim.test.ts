import { SERVER_ID } from '@doyen/core/internal';
import { expect, it, vi } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';
import { drive } from '../replicated/room.ts';
import { range } from '../replicated/story.ts';
import { room } from './room.ts';

/** Thirty visitors without links, at round trips of 100 ms to a server with 50 Mbit/s. */
async function visitors() {
  const world = await room(30, { hasServer: true, latencyMs: 50 });
  const { sim, ids } = world;
  sim.net.bandwidth(50_000, { node: SERVER_ID });
  for (const id of ids) sim.net.bandwidth(4000, { node: id });
  const suspect = vi.fn();
  for (const id of sim.ids) sim.node(id).addEventListener('membersuspect', suspect);
  const [, state] = [SERVER_ID, 'n1'].map((id) =>
    replicated(sim.node(id), 'room', [0], { actions: { add: (list) => list.push(0) } }),
  );
  await drive(sim, state?.actions.add() ?? Promise.reject());
  /** Times an action while `movers` move for half a second. */
  const timeAction = async (movers: readonly string[]) => {
    const startedAt = sim.now;
    const acting = state?.actions.add().then(() => sim.now - startedAt);
    await world.move(movers, 500, 25);
    return Number(await Promise.race([acting, Infinity]));
  };
  const ages = () => ids.flatMap((id) => world.on(id).others.map(({ value }) => sim.now - value.x));
  return { ...world, suspect, timeAction, ages };
}

it('P3: 30 cursors through a server are live, and actions stay as quick', async () => {
  const { sim, ids, on, move, timeAction, ages, suspect } = await visitors();
  const idleMs = await timeAction([]);
  await move(ids, 500, 25);
  const entries = new Set<unknown>();
  on('n1').subscribe((others) => entries.add(others[0]));
  const before = sim.stats(SERVER_ID).messagesReceived;
  await move(ids, 1500, 25);
  expect(await timeAction(ids)).toBeLessThan(idleMs + 20);
  expect((entries.size - 1) / 2).toBeGreaterThanOrEqual(15);
  expect(ages()).toHaveLength(30 * 29);
  expect(Math.max(...ages())).toBeLessThanOrEqual(250);
  expect((sim.stats(SERVER_ID).messagesReceived - before) / 2).toBeLessThan(1000);
  expect(suspect).not.toHaveBeenCalled();
}, 60_000);

it('P3: 30 pages that each change 8 KiB slow presence down, and nothing else', async () => {
  const { sim, ids, on, wire, move, timeAction, ages, suspect } = await visitors();
  for (const id of ids) on(id).update({ note: 'x'.repeat(8150) });
  await move(ids, 5000, 50);
  expect(Math.max(...wire.bytes)).toBeLessThanOrEqual(16 * 1024);
  expect(wire.bytes.reduce((sum, bytes) => sum + bytes) / 5).toBeLessThan(4 * 1024 * 1024);
  // No page's value is starved by the others.
  expect(Math.max(...ages())).toBeLessThan(4000);
  expect(await timeAction(ids)).toBeLessThan(200);
  await sim.run(4000);
  for (const id of ids)
    expect(on(id).others.map(({ value }) => value.x)).toEqual(range(29).map(() => on(id).value.x));
  expect(suspect).not.toHaveBeenCalled();
}, 60_000);
