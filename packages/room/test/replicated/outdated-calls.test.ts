// An outdated page cannot preview its calls, and its user is about to be asked to reload it.
import { SERVER_ID } from '@doyen/core/internal';
import { expect, test } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';
import { usedRoom } from './named-room.ts';
import { drive, simulateMode } from './room.ts';
import { outcomeOf } from './story.ts';

const ITEMS = ['a', 'b', 'c'];
const ALL = ['first', ...ITEMS].map((item) => `ada: ${item}`);

async function upgradedRoom() {
  const room = await usedRoom();
  room.open(SERVER_ID, { version: 1 });
  await room.sim.runUntil(() => room.ada.isOutdated);
  await room.sim.run(1000);

  /** Ada comes back with the given code, once the server works again. */
  async function reload(version = 1) {
    room.diskMs[SERVER_ID] = 1;
    room.open(SERVER_ID, { version: 1 });
    const page = room.open('ada', { version });
    room.sim.net.heal();
    await room.sim.run(20_000);
    return page;
  }

  return { ...room, reload };
}

test.each([
  ['leave', 0],
  ['leave', 11_000],
  ['crash', 11_000],
] as const)("R38: an outdated page's calls survive a %s after %i ms", async (end, waitMs) => {
  const { sim, ada, diskMs, reload } = await upgradedRoom();
  diskMs[SERVER_ID] = 3_600_000;
  for (const item of ITEMS) void outcomeOf(ada.actions.add(item));
  if (waitMs > 0) await sim.run(1000);
  sim.net.partition([['ada']]);
  if (waitMs > 0) await sim.run(waitMs);
  expect(ada.preview).toEqual(['ada: first']);
  void sim[end]('ada');
  await sim.run(2000);

  const page = await reload();
  expect([page.value, page.undone]).toEqual([ALL, []]);
});

test('R38: they do not run again if only their results were lost', async () => {
  const { sim, ada, bob, reload } = await upgradedRoom();
  for (const item of ITEMS) void outcomeOf(ada.actions.add(item));
  await sim.run(30);
  sim.net.partition([['ada']]);
  await sim.run(11_000);
  expect([ada.pending, bob.value]).toEqual([3, ALL]);
  sim.crash('ada');

  const page = await reload();
  expect([page.value, page.undone]).toEqual([ALL, []]);
});

test('R38: they wait for the newer code, if a reload brings the old code again', async () => {
  const { sim, ada, reload } = await upgradedRoom();
  sim.net.partition([['ada']]);
  for (const item of ITEMS) void outcomeOf(ada.actions.add(item));
  await sim.run(11_000);
  sim.crash('ada');

  await reload(0);
  expect((await reload(1)).value).toEqual(ALL);
});

test('R38c: one that has timed out is not replayed', async () => {
  const { sim, ada, reload } = await upgradedRoom();
  sim.crash(SERVER_ID);
  expect(await drive(sim, outcomeOf(ada.actions.add('late')))).toBe('timeout');
  await sim.run(1000);
  sim.crash('ada');

  expect((await reload()).value).toEqual(['ada: first']);
});

test('R38a: one that would overwrite a value is reported, because no preview showed that', async () => {
  const sim = simulateMode('devices', { nodes: 0 });
  const initial = { title: 'Untitled', notes: [] as string[] };
  const open = (id: string, version: number) =>
    replicated(sim.ids.includes(id) ? sim.restart(id) : sim.add(id), 'board', initial, {
      version,
      actions: {
        rename: (board, title: string) => void Object.assign(board, { title }),
        note: (board, text: string) => board.notes.push(text),
      },
    });
  const [bob, , ada] = [open('bob', 1), open('cat', 1), open('ada', 0)];
  await drive(sim, ada.ready());
  await sim.run(3000);

  sim.net.partition([['ada']]);
  void Promise.allSettled([ada.actions.rename('By Ada'), ada.actions.note('kept')]);
  await sim.run(1000);
  sim.crash('ada');
  await drive(sim, bob.actions.rename('By Bob'));

  sim.net.heal();
  const undone: unknown[] = [];
  open('ada', 1).addEventListener('rollback', ({ calls }) => undone.push(...calls));
  await sim.run(20_000);
  expect(bob.value).toEqual({ title: 'By Bob', notes: ['kept'] });
  expect(undone).toMatchObject([{ input: 'By Ada', error: { code: 'conflict' } }]);
});
