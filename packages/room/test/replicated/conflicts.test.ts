import type { Simulation } from '@doyen/core/testing';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';
import { heal, openApp, outcomeOf, range, split } from './story.ts';
import { Wiretap } from './wiretap.ts';

interface Board {
  likes: number;
  items: string[];
  title?: string;
}

const INITIAL: Board = { likes: 0, items: ['old'] };
const actions = {
  add: (board: Board, item: string) => void board.items.push(item),
  removeLast: (board: Board) => void board.items.pop(),
  reset(board: Board, _input: undefined, call: ActionContext) {
    board.items = [];
    call.after(30_000, 'add', 'timer');
  },
  like: (board: Board) => ++board.likes,
};
const CONFLICT = { fate: 'rejected', error: { name: 'DoyenError', code: 'conflict' } };

const boardOn = (sim: Simulation, id: string) =>
  replicated(sim.node(id), 'board', INITIAL, { actions, overwrite: ['like'] });

/** n3 is cut off, and the others have added an item and two likes. */
async function apart() {
  const sim = simulateMode('devices');
  const board = (id: string) => boardOn(sim, id);
  await drive(sim, Promise.all(sim.ids.map((id) => board(id).ready())));
  await sim.run(3000);
  await split(sim, ['n3']);
  const { add, like } = board('n1').actions;
  await drive(sim, Promise.all([add('new'), like(), like()]));
  return { sim, board, guest: board('n3') };
}

function noticesOf(board: Pick<ReturnType<typeof boardOn>, 'addEventListener'>): unknown[] {
  const notices: unknown[] = [];
  board.addEventListener('rollback', ({ calls }) => notices.push(...calls));
  return notices;
}

describe('a conflict', () => {
  test('R34: changes neither the value nor the timers, and spares the other calls', async () => {
    const { sim, board, guest } = await apart();
    const notices = noticesOf(guest);
    const { reset, add, like } = guest.actions;
    await drive(sim, Promise.all([reset(), add('mine'), like()]));
    await heal(sim);
    await sim.run(60_000);
    expect(board('n1').value).toEqual({ likes: 3, items: ['old', 'new', 'mine'] });
    expect(notices).toMatchObject([{ name: 'reset', ...CONFLICT }]);
  });

  test('R22, R34: never shows in preview', async () => {
    const { sim, guest } = await apart();
    await drive(sim, guest.actions.removeLast());
    new Wiretap(sim).drop = ({ message }) => message.type === 'replay';
    await heal(sim);
    expect([guest.pending, guest.preview.items]).toEqual([1, ['old', 'new']]);
  });

  test('R34: does not arise from replaying a call twice', async () => {
    const sim = simulateMode('devices');
    const app = await openApp(sim, INITIAL, actions);
    await split(sim, ['n2'], ['n3']);
    const like = (id: string, count: number) => range(count).map(() => app(id).actions.like());
    await drive(sim, Promise.all([app('n3').actions.removeLast(), ...like('n2', 2)]));
    await split(sim, ['n1']);
    await drive(sim, Promise.all(like('n1', 20)));
    await heal(sim);
    expect(app('n1').value).toEqual({ likes: 20, items: [] });
  });

  test.each([
    ['keeps their shape', (board: Board) => ({ ...board, title: '' }), 1],
    ['changes their shape', (board: Board) => ({ ...board, items: ['OLD', 'new'] }), 2],
  ])('R14, R34: is judged by the values after a migration that %s', async (_, migrate, left) => {
    const { sim, board, guest } = await apart();
    const notices = noticesOf(guest);
    await drive(sim, board('n1').actions.removeLast());
    await drive(sim, Promise.all([guest.actions.removeLast(), guest.actions.add('mine')]));
    const options = { actions, version: 1, migrate };
    const next = replicated(sim.node('n1'), 'board', INITIAL, options);
    await drive(sim, next.ready());
    await heal(sim);
    expect(next.value.items).toEqual(left === 1 ? ['mine'] : ['OLD', 'new', 'mine']);
    expect(notices).toMatchObject(left === 1 ? [] : [{ name: 'removeLast', ...CONFLICT }]);
  });

  test.each(['tabs', 'quorum'] as const)('R34: costs nothing in %s mode', async (mode) => {
    const sim = simulateMode(mode);
    const app = await openApp(sim, INITIAL, actions);
    const wire = new Wiretap(sim);
    await drive(sim, app('n2').actions.removeLast());
    const deltas = sim.ids.flatMap((id) => wire.updatesTo(id)).flatMap(({ deltas }) => deltas);
    expect(deltas).not.toEqual([]);
    expect(JSON.stringify(deltas)).not.toMatch(/batch|fingerprint|stake/);
  });
});

describe('a rollback without a listener', () => {
  function spyOnWarnings(): () => string {
    const warn = vi.spyOn(console, 'warn').mockReturnValue();
    onTestFinished(() => warn.mockRestore());
    return () => warn.mock.calls.filter(([, text]) => /A merge/.test(text)).join();
  }

  test('R35: is logged with advice, and still reaches a later listener', async () => {
    const warnings = spyOnWarnings();
    const { sim, guest } = await apart();
    const listener = () => undefined;
    guest.addEventListener('rollback', listener);
    await drive(sim, guest.actions.removeLast());
    guest.removeEventListener('rollback', listener);
    await heal(sim);
    expect(warnings()).toMatch(/removeLast\(\) was rejected.*"rollback" event.*overwrite option/s);
    const notices = noticesOf(guest);
    await sim.run(0);
    expect(notices).toMatchObject([CONFLICT]);
  });

  test('R35: is not logged if the listener follows ready()', async () => {
    const warnings = spyOnWarnings();
    const sim = simulateMode('devices', { nodes: 5 });
    const board = (id: string) => boardOn(sim, id);
    await drive(sim, Promise.all(sim.ids.map((id) => board(id).ready())));
    await sim.run(3000);
    await split(sim, ['n4', 'n5']);
    await drive(sim, Promise.all([board('n1').actions.add('a'), board('n4').actions.removeLast()]));
    sim.crash('n4');
    await heal(sim);
    await drive(sim, board(sim.restart('n4').id).ready());
    const notices = noticesOf(board('n4'));
    await sim.run(15_000);
    expect([notices, warnings()]).toMatchObject([[CONFLICT], '']);
  });
});

test('an unknown name in overwrite throws, and lists the actions', () => {
  const node = simulateMode('devices').node('n1');
  const open = (overwrite: unknown) =>
    replicated(node, 'board', INITIAL, { actions, overwrite: overwrite as never });
  expect(() => open(['toString'])).toThrow(/"toString".*add, removeLast, reset, like/);
  expect(() => open('like')).toThrow(/overwrite must be an array/);
});

test('R9: cloning or freezing a draft fails with advice, and changes nothing', async () => {
  type State = { part: { a: number[] }; copy?: object };
  const sim = simulateMode('devices', { nodes: 1 });
  const app = await openApp(sim, { part: { a: [1] } } as State, {
    clone: (draft) => void Object.assign(draft, { copy: structuredClone(draft.part) }),
    freeze: (draft) => void Object.freeze(draft.part),
    freezeArray: (draft) => void Object.freeze(draft.part.a),
    freezeAround: (draft) => void Object.assign(draft, { copy: Object.freeze({ x: draft.part }) }),
  });
  for (const action of Object.values(app('n1').actions)) {
    const call = action();
    expect(await drive(sim, outcomeOf(call))).toBe('invalid-value');
    await expect(call).rejects.toThrow('JSON.parse(JSON.stringify(part))');
  }
  expect(app('n1').value).toEqual({ part: { a: [1] } });
});
