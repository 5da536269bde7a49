import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { MemoryJournals } from '../../../core/src/store/memory-journal.ts';
import { DISK_MS } from '../../../core/src/testing/simulator/sim-store.ts';
import { replicated } from '../../src/replicated/index.ts';
import { drive, room, simulateMode } from './room.ts';

const rows = Array.from({ length: 2000 }, (_, id) => ({ id, votes: 0, text: 'x'.repeat(72) }));
type Row = (typeof rows)[number];
const byId: Record<string, Row> = Object.fromEntries(rows.map((row) => [`row-${row.id}`, row]));
const newRow = { id: -1, votes: 0, text: 'new' };

describe.each(['devices', 'quorum'] as const)('in %s mode', (mode) => {
  test('a small change to a list or record of 200 kB costs at most 1 kB per follower', async () => {
    expect(JSON.stringify(rows).length).toBeGreaterThan(200_000);
    const { sim, followers } = await room(mode, { nodes: 5, latencyMs: [5, 5] });
    const initial = { rows, byId };
    const open = (id: string) =>
      replicated(sim.node(id), 'board', initial, {
        actions: {
          editItem: (draft) => void (draft.rows[1000] as Row).votes++,
          prependItem: (draft) => void draft.rows.unshift(newRow),
          removeItem: (draft) => void draft.rows.splice(500, 1),
          swapRemove: (draft) => void draft.rows.splice(500, 1, draft.rows.pop() as Row),
          editKey: (draft) => void (draft.byId['row-1000'] as Row).votes++,
          addKey: (draft) => void Object.assign(draft.byId, { newRow }),
          removeKey: (draft) => void delete draft.byId['row-500'],
        },
      });
    const boards = sim.ids.map(open);
    await drive(sim, Promise.all(boards.map((board) => board.ready())));
    await sim.run(3000);
    const received = () => followers.map((id) => sim.stats(id).bytesReceived);
    for (const [name, action] of Object.entries(open(followers[0]).actions)) {
      const [before, values] = [received(), boards.map((board) => board.value)];
      await drive(sim, action());
      await sim.run(100);
      expect(
        boards.some((board) => values.includes(board.value)),
        name,
      ).toBe(false);
      const costs = received().map((bytes, at) => bytes - (before[at] ?? 0));
      expect(Math.max(...costs), name).toBeLessThanOrEqual(1000);
    }
  });

  test('an action takes two round trips from a follower, and one from the leader', async () => {
    const oneWayMs = 50;
    const { sim, add, leader, followers } = await room(mode, {
      nodes: 5,
      latencyMs: [oneWayMs, oneWayMs],
    });
    for (const id of [leader, ...followers]) {
      const networkMs = (id === leader ? 2 : 4) * oneWayMs;
      const startedAt = sim.now;
      await add(id, 'item');
      const elapsedMs = Math.round(sim.now - startedAt);
      expect(elapsedMs).toBeGreaterThanOrEqual(networkMs);
      expect(elapsedMs).toBeLessThanOrEqual(networkMs + 2 * DISK_MS[1]);
      await sim.run(1000);
    }
  });
});

test('a host of 32 members who each act 10 times a second uploads at most 6 Mbit/s', async () => {
  const [nodes, perSecond] = [32, 320];
  const sim = simulateMode('devices', { nodes, latencyMs: [20, 30] });
  await sim.run(5000);
  const open = (id: string) =>
    replicated(sim.node(id), 'room', {} as Record<string, number>, {
      actions: {
        move: (draft, { id, x }: { id: string; x: number }) =>
          void Object.assign(draft, { [id]: x }),
      },
    });
  const rooms = new Map(sim.ids.map((id) => [id, open(id)]));
  await sim.run(3000);
  let committed = 0;
  const playForSecond = async () => {
    for (let turn = 0; turn < perSecond; turn += 1) {
      const id = sim.ids[turn % nodes] as string;
      const move = rooms.get(id)?.actions.move({ id, x: Math.round(sim.now) });
      void move?.then(() => committed++);
      await sim.run(1000 / perSecond);
    }
    return [
      committed,
      sim.stats(sim.node('n1').leadership.current?.id as string).bytesSent,
    ] as const;
  };
  const [[actionsBefore, bytesBefore], [actions, bytes]] = [
    await playForSecond(),
    await playForSecond(),
  ];
  expect(actions - actionsBefore).toBeGreaterThan(0.95 * perSecond);
  // That is 76 bytes to each follower per action, including heartbeats.
  expect(8 * (bytes - bytesBefore)).toBeLessThanOrEqual(6e6);
});

test.each(['tabs', 'quorum'] as const)('the journal stays bounded in %s mode', async (mode) => {
  const { sim, followers } = await room(mode);
  const opened = vi.spyOn(MemoryJournals.prototype, 'open');
  onTestFinished(() => opened.mockRestore());
  const open = (id: string) =>
    replicated(sim.node(id), 'note', [''], {
      actions: { write: (draft, text: string) => draft.splice(0, 1, text) },
    });
  await drive(sim, Promise.all(sim.ids.map((id) => open(id).ready())));
  const readers = opened.mock.calls.map(
    ([key], at) =>
      () =>
        (opened.mock.contexts[at] as MemoryJournals).open(key).read(),
  );
  let peak = 0;
  // Without compaction, the values and results would add up to 600 kB.
  for (let turn = 0; turn < 300; turn += 1) {
    await drive(sim, open(followers[0]).actions.write(String(turn).padEnd(1000)));
    for (const read of readers) peak = Math.max(peak, (await read()).join('').length);
  }
  expect(peak).toBeGreaterThan(1000);
  expect(peak).toBeLessThan(80_000);
});
