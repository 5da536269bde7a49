import { SERVER_ID } from '@doyen/core/internal';
import { expect, test } from 'vitest';
import { type Definition, initialSnapshot } from '../../src/replicated/protocol/definition.ts';
import { applyDelta, createDelta } from '../../src/replicated/protocol/delta.ts';
import type { Json } from '../../src/replicated/value/json.ts';
import { type NamedRoomOptions, namedRoom } from './named-room.ts';
import { drive } from './room.ts';
import { range } from './story.ts';

const PHONE = '555-0199 ☎ "home"';

/** Ada has passed her phone number to calls, none of which has left it in the state. */
async function roomWithHistory(options: NamedRoomOptions = {}, callCount = 1) {
  const world = namedRoom(options);
  world.open(SERVER_ID);
  const ada = world.open('ada');
  await drive(
    world.sim,
    ada.actions.quote(PHONE).catch(() => undefined),
  );
  await drive(world.sim, Promise.all(range(callCount).map(() => ada.actions.ignore({ PHONE }))));
  await ada.add('first');
  await world.sim.run(1000);
  return { ...world, ada };
}

test.each([1, 300])("D29a: a newcomer's copy has none of %d earlier inputs", async (count) => {
  const { sim, open, stored, ada } = await roomWithHistory({}, count);
  const bob = open('bob');
  await bob.add('second');
  await sim.run(5000);
  expect([stored('ada'), stored('bob')].map((text) => text.includes('555-0199'))).toEqual([
    true,
    false,
  ]);

  // Both must end each chunk at the same call, or Bob could not apply the next deltas.
  for (const at of range(40)) await ada.add(`${at}`.repeat(300));
  await bob.add('last');
  await sim.run(1000);
  expect(bob.value).toEqual(ada.value);
  expect(bob.node.events.filter(({ type }) => type === 'violation')).toEqual([]);
});

test.each(['stays', 'crashes'])(
  "D29a: a newcomer's copy lacks the last result of a page that %s",
  async (what) => {
    const { sim, open, stored, ada } = await roomWithHistory();
    await drive(sim, ada.actions.echo(PHONE));
    if (what === 'crashes') sim.crash('ada');

    const bob = open('bob');
    await drive(sim, bob.ready());
    await sim.run(1000);
    expect(stored('bob')).not.toContain('555-0199');

    if (what === 'stays') expect(await drive(sim, ada.actions.echo({ a: 1 }))).toEqual({ a: 1 });
    expect(await drive(sim, bob.actions.echo(PHONE))).toBe(PHONE);
    expect(bob.node.events.filter(({ type }) => type === 'violation')).toEqual([]);
  },
);

test('D29a: members that the server trusts get the whole log', async () => {
  const { sim, open, stored } = await roomWithHistory({ trustMembers: true });
  await open('bob').add('second');
  await sim.run(5000);
  expect(stored('bob')).toContain('555-0199');
});

test.each([false, true])(
  'D29a: after a restore, a blank does not shut out the real call (trustMembers: %s)',
  async (trustMembers) => {
    const options = { trustMembers: false };
    const { sim, open, backUp, ada } = await roomWithHistory(options);
    const restore = backUp();
    await ada.add('confirmed');
    sim.leave('ada');
    const bob = open('bob');
    await bob.add('by Bob');
    await sim.run(1000);

    restore();
    options.trustMembers = trustMembers;
    open(SERVER_ID);
    await sim.run(20_000);
    const returned = open('ada');
    await sim.run(20_000);
    expect(bob.value.toSorted()).toEqual(['ada: confirmed', 'ada: first', 'bob: by Bob']);
    expect([returned.undone, returned.value]).toEqual([[], bob.value]);
  },
);

test.each([
  ['another', { seat: 2 }],
  ['the same', { seat: 1 }],
])(
  'D29a: a delta spells out %s result in the place of one that a page has as a blank',
  (_, result) => {
    const recordOf = (instance: string, result: Json) => ({
      instance,
      id: 1,
      index: 1,
      time: 0,
      outcomes: [{ id: 1, result }],
    });
    const empty = initialSnapshot({ initialValue: {}, version: 0 } as Definition, '1/server', 0);
    const start = { ...empty, voters: [{}], log: { ...empty.log, first: 1, last: 1 } };
    const next = { ...start, step: 1, callers: [recordOf('bob', result)] };

    const delta = createDelta({ ...start, callers: [recordOf('ann', { seat: 1 })] }, next);
    expect(applyDelta({ ...start, callers: [recordOf('ann', '        ')] }, delta)).toEqual(next);
  },
);
