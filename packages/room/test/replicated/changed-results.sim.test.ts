// A call that a merge replays can succeed with another result than the one that it resolved with.
import { describe, expect, test } from 'vitest';
import { type ActionContext, type ChangedCall, replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';
import { heal, range } from './story.ts';

type Cinema = { seats: Record<string, string>; likes: number };

const actions = {
  takeNextSeat({ seats }: Cinema, row: string, call: ActionContext) {
    const seat = `${row}${Object.keys(seats).filter((each) => each[0] === row).length + 1}`;
    seats[seat] = call.from.id;
    return seat;
  },
  countSeats: ({ seats }: Cinema) => Object.keys(seats).length,
  like: (draft: Cinema) => ++draft.likes,
};

/** The devices in `away` are cut off, and the others have sold enough seats to win the merge. */
async function splitCinema(nodes: number, away: string[]) {
  const sim = simulateMode('devices', { nodes });
  const initial: Cinema = { seats: {}, likes: 0 };
  const page = (id: string) =>
    replicated(sim.node(id), 'cinema', initial, { actions, overwrite: ['like'] });
  const events: { id: string; changed: readonly ChangedCall[] }[] = [];
  for (const id of sim.ids) {
    page(id).addEventListener('rollback', ({ changed }) => events.push({ id, changed }));
    await drive(sim, page(id).ready());
  }
  await sim.run(3000);

  sim.net.partition([away]);
  const home = page(sim.ids.find((id) => !away.includes(id)));
  const sell = (count: number) =>
    drive(sim, Promise.all(range(count).map(() => home.actions.takeNextSeat('A'))));
  await sell(8);
  await drive(sim, home.actions.like());
  return { sim, page, events, sell };
}

describe.each([
  ['a guest', 3, ['n3']],
  ['the host', 3, ['n1']],
  ['one of a pair', 2, ['n2']],
  ['one of two guests', 5, ['n4', 'n5']],
])('when %s has been away', (_, nodes, away) => {
  const id = away.at(-1);

  test('R23d: only the caller is told, once, that its seat has changed', async () => {
    const { sim, page, events } = await splitCinema(nodes, away);
    expect(await drive(sim, page(id).actions.takeNextSeat('A'))).toBe('A1');
    await heal(sim);
    await drive(sim, page(id).actions.like());

    const change = { name: 'takeNextSeat', input: 'A', was: 'A1', result: 'A9' };
    expect(events).toEqual([{ id, changed: [change] }]);
    expect(page(id).value.seats.A9).toBe(id);
  });

  test('R23d: nobody is told of the same result, a read, or an action in overwrite', async () => {
    const { sim, page, events } = await splitCinema(nodes, away);
    const { takeNextSeat, countSeats, like } = page(id).actions;
    await drive(sim, Promise.all([takeNextSeat('B'), countSeats(), like()]));
    await heal(sim);
    expect([page(id).value.likes, events]).toEqual([2, []]);
  });
});

test('R23d: a long replay lists every changed result, in order', async () => {
  const { sim, page, events, sell } = await splitCinema(3, ['n3']);
  await sell(400);
  await drive(sim, Promise.all(range(600).map(() => page('n3').actions.takeNextSeat('A'))));
  await heal(sim);

  const changes = events.flatMap(({ changed }) => changed.map(({ was, result }) => [was, result]));
  expect(changes).toEqual(range(600).map((at) => [`A${at + 1}`, `A${at + 409}`]));
});
