// A deploy that raised `version` is rolled back, so older code finds a device's newer copy.
import { SERVER_ID } from '@doyen/core/internal';
import { expect, test } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';
import { namedRoom } from './named-room.ts';
import { drive, simulateMode } from './room.ts';

const OUTDATED = { code: 'outdated-version' };

function site() {
  const sim = simulateMode('devices', { nodes: 0 });
  const actions = { add: (list: string[], item: string) => list.push(item) };
  const define = (id: string, version: number) =>
    replicated(sim.node(id), 'list', [] as string[], { version, actions });

  function open(id: string, version: number) {
    if (sim.ids.includes(id)) sim.restart(id);
    else sim.add(id);
    return define(id, version);
  }

  /** Opens a page, adds the items, and closes it. */
  async function visit(id: string, version: number, ...items: string[]) {
    const list = open(id, version);
    await drive(sim, list.ready());
    for (const item of items) await drive(sim, list.actions.add(item));
    await sim.run(1000);
    sim.leave(id);
    await sim.run(1000);
  }

  return { sim, open, define, visit };
}

test('R21a: a page alone is refused, saves nothing, and opens after a hot reload', async () => {
  const { sim, open, define, visit } = site();
  await visit('ada', 1, 'A1');
  const stored = sim.store('ada').journals;

  const old = open('ada', 0);
  await expect(drive(sim, old.ready())).rejects.toMatchObject(OUTDATED);
  await expect(drive(sim, old.actions.add('A1'))).rejects.toMatchObject(OUTDATED);
  await sim.run(30_000);
  expect([old.isReady, sim.store('ada').journals]).toEqual([false, stored]);

  const upgraded = define('ada', 1);
  await drive(sim, upgraded.ready());
  expect(upgraded.value).toEqual(['A1']);
});

test('R21a: two devices that only have newer copies start no room together', async () => {
  const { sim, open, visit } = site();
  await visit('ada', 1, 'A1');
  await visit('bob', 1, 'B1');
  const joining = [open('ada', 0), open('bob', 0)].map((list) => list.ready().catch((e) => e));
  expect(await drive(sim, Promise.all(joining))).toMatchObject([OUTDATED, OUTDATED]);
});

test("R21a: a newcomer's empty room is refused, until it has as much work", async () => {
  const { sim, open, visit } = site();
  await visit('ada', 1, 'A1');
  const bob = open('bob', 0);
  await drive(sim, bob.ready());
  const ada = open('ada', 0);
  await expect(drive(sim, ada.ready())).rejects.toMatchObject(OUTDATED);

  await drive(sim, bob.actions.add('B1'));
  await sim.run(1000);
  await drive(sim, ada.actions.add('A2'));
  expect(ada.value).toEqual(['B1', 'A2']);

  sim.leave('bob');
  await visit('ada', 0, 'A3');
  const upgraded = open('ada', 1);
  await sim.run(15_000);
  expect(upgraded.value.toSorted()).toEqual(['A1', 'A2', 'A3', 'B1']);
});

test('R21a: a preview build without work locks nobody out', async () => {
  const { sim, open, visit } = site();
  await visit('ada', 1);
  expect(await drive(sim, open('ada', 0).actions.add('A1'))).toBe(1);
});

test('R21a: somebody who has looked at a preview build returns to the others', async () => {
  const { sim, open, visit } = site();
  await visit('bob', 0, 'B1');
  open('bob', 0);
  await visit('ada', 0, 'A1');
  sim.leave('bob');
  await visit('ada', 1);

  open('bob', 0);
  const ada = open('ada', 0);
  await drive(sim, ada.actions.add('A2'));
  expect(ada.value).toEqual(['B1', 'A1', 'A2']);
});

test('R21a: an old page that reloads can still call a newer host', async () => {
  const { sim, open } = site();
  await drive(sim, open('bob', 1).actions.add('B1'));
  await drive(sim, open('ada', 0).actions.add('A1'));
  await sim.run(1000);

  const ada = open('ada', 0);
  await drive(sim, ada.actions.add('A2'));
  expect([ada.value, ada.isOutdated]).toEqual([['B1', 'A1', 'A2'], true]);
});

test('R21a: a page is refused without its server, and follows one that was restored', async () => {
  const { sim, open, backUp } = namedRoom();
  open(SERVER_ID);
  await open('ada').add('first');
  const restore = backUp();
  open(SERVER_ID, { version: 1 });
  await open('ada', { version: 1 }).add('second');
  await sim.run(1000);

  sim.crash(SERVER_ID);
  await expect(drive(sim, open('ada').ready())).rejects.toMatchObject(OUTDATED);

  restore();
  open(SERVER_ID);
  const ada = open('ada');
  await ada.add('third');
  expect(ada.value).toEqual(['ada: first', 'ada: third']);
});
