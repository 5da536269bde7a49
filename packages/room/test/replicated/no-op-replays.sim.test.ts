import { expect, test } from 'vitest';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';
import { heal, outcomeOf, range, split } from './story.ts';
import { Wiretap } from './wiretap.ts';

const INITIAL = { sold: ['taken'], notes: 0 };
type Hall = typeof INITIAL;

const actions = {
  buy: (hall: Hall, seat: string) => !hall.sold.includes(seat) && hall.sold.push(seat) > 0,
  include(hall: Hall, seat: string) {
    hall.sold = [...new Set([...hall.sold, seat])];
  },
  refund(hall: Hall, seat: string) {
    hall.sold = hall.sold.filter((each) => each !== seat);
  },
  check(hall: Hall, seat: string) {
    if (hall.sold.includes(seat)) throw new Error('Seat taken');
  },
  buyLater(hall: Hall, seat: string, call: ActionContext) {
    if (!hall.sold.includes(seat)) call.after(120_000, 'buy', seat);
  },
  cancel: (_hall: Hall, seat: string, call: ActionContext) => call.cancel('buy', seat),
  note: (hall: Hall, _input: string) => void ++hall.notes,
};
type Name = keyof typeof actions;
type Call = `${Name} ${string}`;

/** A room with a timer that buys the seat `late`. */
async function openHall({ overwrite = [] as Name[], nodes = 3 } = {}) {
  const sim = simulateMode('devices', { nodes });
  const hall = (id: string) =>
    replicated(sim.node(id), 'hall', INITIAL, { actions, overwrite: ['note', ...overwrite] });
  const notices: string[] = [];
  const listen = () =>
    hall('n3').addEventListener('rollback', ({ calls }) =>
      notices.push(...calls.map(({ name, error }) => `${name}: ${Object(error).code}`)),
    );
  /** The notes raise the side's stake. */
  const act = async (id: string, call: Call, noteCount = 0) => {
    const [name, seat] = call.split(' ') as [Name, string];
    const notes = range(noteCount).map(() => hall(id).actions.note(''));
    await drive(sim, Promise.all([hall(id).actions[name](seat), ...notes]));
  };
  await drive(sim, Promise.all(sim.ids.map((id) => hall(id).ready())));
  await act('n1', 'buyLater late');
  await sim.run(3000);
  listen();
  return { sim, hall, act, listen, notices };
}

async function merge(replayed: Call, other: Call, overwrite: Name[] = []) {
  const { sim, hall, act, notices } = await openHall({ overwrite });
  await split(sim, ['n3']);
  await act('n3', replayed);
  await act('n1', other, 3);
  await heal(sim);
  await sim.run(120_000);
  return { sold: hall('n3').value.sold, notices };
}

test.each<[string, Call, Call]>([
  ['returns early', 'buy A1', 'buy A1'],
  ['assigns an equal value', 'include A1', 'buy A1'],
  ['no longer sets its timer', 'buyLater A1', 'buy A1'],
  ['finds no timer to cancel', 'cancel late', 'cancel late'],
])('R34a: a replay that %s is a conflict, unless it may overwrite', async (_, replayed, other) => {
  const name = replayed.split(' ')[0] as Name;
  expect((await merge(replayed, other)).notices).toEqual([`${name}: conflict`]);
  expect((await merge(replayed, other, [name])).notices).toEqual([]);
});

test.each<[Call, string[]]>([
  ['buyLater A1', ['taken', 'B1', 'late', 'A1']],
  ['cancel late', ['taken', 'B1']],
])('R34a: "%s" changes only the timers, and is replayed', async (replayed, sold) => {
  expect(await merge(replayed, 'buy B1')).toEqual({ sold, notices: [] });
});

test.each<[string, Call, Call, string[]]>([
  ['add a value', 'buy taken', 'refund taken', ['late']],
  ['delete a value', 'refund A1', 'buy A1', ['taken', 'A1', 'late']],
  ['throw', 'check A1', 'buy A1', ['taken', 'A1', 'late']],
  ['cancel a timer', 'cancel A1', 'buyLater A1', ['taken', 'late', 'A1']],
])('R34b: a call that changed nothing is skipped if it would now %s', async (_, a, b, sold) => {
  expect(await merge(a, b)).toEqual({ sold, notices: [] });
});

test('R34b: a call that changed nothing is replayed if it may overwrite', async () => {
  expect((await merge('buy taken', 'refund taken', ['buy'])).sold).toEqual(['taken', 'late']);
});

test('R34a, R34b: the first run still counts after a reload and in a second merge', async () => {
  const { sim, hall, act, listen, notices } = await openHall();
  await split(sim, ['n2'], ['n3']);
  await act('n3', 'buy A1');
  await act('n3', 'buy taken');
  sim.crash('n3');
  await act('n2', 'buy B1', 5);
  sim.restart('n3');
  listen();
  await split(sim, ['n1']);
  expect([hall('n3').value.sold, notices]).toEqual([['taken', 'B1', 'A1'], []]);
  await act('n1', 'buy A1', 30);
  await act('n1', 'refund taken');
  await heal(sim);
  expect([hall('n3').value.sold, notices]).toEqual([['A1', 'B1'], ['buy: conflict']]);
});

test.each<[Call, unknown]>([
  ['buy B1', false],
  ['refund taken', 'interrupted'],
])('R34b: after "%s", a skipped call that is still pending gets %s', async (other, expected) => {
  const { sim, hall, act } = await openHall({ nodes: 5 });
  await split(sim, ['n3', 'n4', 'n5']);
  await act('n1', other, 10);
  const wire = new Wiretap(sim);
  wire.drop = ({ to, message }) => to === 'n5' && message.type === 'accept';
  const outcome = outcomeOf(hall('n5').actions.buy('taken', { timeoutMs: 120_000 }));
  await sim.run(200);
  wire.drop = ({ to, message }) =>
    message.type === 'calls' || (to === 'n5' && message.type === 'accept');
  await heal(sim);
  wire.drop = () => false;
  expect(await drive(sim, outcome)).toBe(expected);
});
