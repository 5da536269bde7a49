// Merges at the edge of the log and the caller table. Most use lower bounds than the real ones.

import { simulate } from '@doyen/core/testing';
import { beforeEach, describe, expect, test } from 'vitest';
import { drive } from './room.ts';
import { buildReplicated } from './schedules/build.ts';
import { range } from './story.ts';
import { Wiretap } from './wiretap.ts';

const { replicated, limits } = await buildReplicated();

beforeEach(() => {
  Object.assign(limits, { records: 2, retiredGroups: 1, chunkCalls: 64 });
});

async function openRoom(nodes: number) {
  const truncated = new Set<string>();
  const actions = { add: (items: string[], item: string) => items.push(item) };
  const list = (id: string) => replicated(sim.node(id), 'list', [] as string[], { actions });
  const sim = simulate({ seed: 1, nodes: 0 });
  /** Starts a page, or reloads it. */
  const open = (id: string) => {
    if (sim.running.includes(id)) sim.proof(id);
    if (sim.ids.includes(id)) sim.restart(id);
    else sim.add(id);
    list(id).addEventListener('rollback', ({ isTruncated }) => isTruncated && truncated.add(id));
    return list(id).ready();
  };
  const add = (id: string, item: string) => drive(sim, list(id).actions.add(item));
  /** Makes each call from a new page. */
  const visit = async (id: string, count: number) => {
    for (const at of range(count)) {
      await drive(sim, open(id));
      await add(id, `${id} visit ${at}`);
    }
  };
  await drive(sim, Promise.all(range(nodes).map((at) => open(`n${at + 1}`))));
  await sim.run(3000);
  return { sim, list, open, add, visit, truncated };
}

describe('a full caller table', () => {
  test('R13: an eviction during a short absence is not reported as a loss', async () => {
    const { sim, list, open, visit, truncated } = await openRoom(2);
    await visit('n1', 4);
    await sim.run(1000);
    sim.leave('n2');
    await visit('n1', 1);
    await drive(sim, open('n2'));
    expect(list('n2').value).toHaveLength(5);
    expect([...truncated]).toEqual([]);
  });

  test('R13: reports a loss when both forks have evicted the caller', async () => {
    const { sim, list, add, visit, truncated } = await openRoom(3);
    sim.net.partition([['n1']]);
    await sim.run(35_000);
    await add('n1', 'lost');
    await sim.run(2000);
    await visit('n2', 4);
    await sim.run(2000);
    await visit('n1', 3);
    sim.net.heal();
    await sim.run(20_000);
    expect(list('n1').value).not.toContain('lost');
    expect([...truncated]).toEqual(['n1']);
  });

  test('R13: reports the calls in a backlog that an eviction shuts out', async () => {
    const { sim, list, add, visit, truncated } = await openRoom(3);
    await add('n3', 'first');
    sim.net.partition([['n1']]);
    await sim.run(35_000);
    await add('n1', 'lost');
    await add('n3', 'second');
    new Wiretap(sim).drop = ({ message }) => message.type === 'replay';
    sim.net.heal();
    await sim.runUntil(() => list('n1').pending > 0);
    await visit(sim.node('n2').leadership.isSelf ? 'n3' : 'n2', 4);
    await sim.run(5000);
    expect(list('n1').value).not.toContain('lost');
    expect(list('n1').pending).toBe(0);
    expect([...truncated]).toContain('n1');
  });
});

test('R8: a new caller in a room that has forgotten others survives a fork', async () => {
  const { sim, list, open, visit } = await openRoom(1);
  await visit('n1', 5);
  await sim.run(2000);
  await visit('n1', 1);
  await drive(sim, open('n2'));
  await sim.run(3000);
  const call = list('n2').actions.add('first');
  await sim.run(1);
  sim.crash('n1');
  expect(await drive(sim, call)).toBe(7);
});

test.each([0, 50, 100, 150, 200])(
  'R21: reloads do not move the clock forward (skew of %i ms)',
  async (jumpMs) => {
    const { sim, list, open, add } = await openRoom(1);
    sim.add('n2', { clock: { jumpMs } });
    await drive(sim, list('n2').ready());
    await add('n2', 'saved');
    const offset = list('n1').now - sim.now;
    sim.crash('n1');
    await drive(sim, open('n2'));
    expect(list('n2').now - sim.now).toBeLessThanOrEqual(offset);
  },
);
