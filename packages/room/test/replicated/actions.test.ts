import { describe, expect, test, vi } from 'vitest';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { drive, listOn, MODES, room, simulateMode } from './room.ts';
import { MiB, openApp, outcomeOf, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

type Bag = { item?: unknown; isTouched?: boolean };
type Action = (draft: Bag, call: ActionContext) => unknown;

/** Runs an action that has already changed the value and set a timer, and returns its error. */
async function failureOf(action: Action): Promise<unknown> {
  const sim = simulateMode('devices', { nodes: 2 });
  const app = await openApp(sim, {} as Bag, {
    touch: (draft) => Object.assign(draft, { isTouched: true }),
    fail(draft, _: undefined, call: ActionContext) {
      draft.isTouched = true;
      call.after(10, 'touch');
      return action(draft, call);
    },
  });
  const [outcome] = await drive(sim, Promise.allSettled([app('n2').actions.fail()]));
  await sim.run(500);
  expect([outcome.status, app('n1').value, app('n2').value]).toEqual(['rejected', {}, {}]);
  expect(await drive(sim, app('n2').actions.touch())).toEqual({ isTouched: true });
  return (outcome as PromiseRejectedResult).reason;
}

function raise(thrown: unknown): never {
  throw thrown;
}

describe('a bad action', () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);

  test.each([
    ['an instance of Date', new Date(0)],
    ['an instance of Map', new Map()],
    ['an instance of Uint8Array', new Uint8Array(1)],
    ['NaN', Number.NaN],
    ['Infinity', Infinity],
    ['a bigint', 1n],
    ['a function', () => 1],
    ['a symbol', Symbol()],
    ['[0] is undefined', new Array(1)],
    ['circular', cycle],
    ['__proto__', JSON.parse('{"__proto__":1}')],
  ])('R9: is told what is not JSON in its state, result or input: %s', async (problem, item) => {
    const error = { code: 'invalid-value', message: expect.stringContaining(problem) };
    expect(await failureOf((draft) => void Object.assign(draft, { item }))).toMatchObject(error);
    expect(await failureOf(() => item)).toMatchObject(error);
    expect(await failureOf((_, call) => call.after(1, 'touch', item))).toMatchObject(error);
    const sim = simulateMode('devices');
    await expect(listOn(sim, 'n1').actions.add(item)).rejects.toMatchObject(error);
    expect(() => replicated(sim.node('n1'), 'other', [item], { actions: {} })).toThrow(problem);
  });

  test.each<[string, string, Action]>([
    ['is async', 'invalid-value', async () => 1],
    ['uses its draft later', 'invalid-value', (draft) => Promise.resolve().then(() => draft.item)],
    [
      'sets a timer later',
      'invalid-value',
      (_, call) => Promise.resolve().then(() => call.after(1, 'touch')),
    ],
    ['schedules an unknown action', 'not-found', (_, call) => call.after(1, 'toString')],
    ['returns too much', 'too-large', () => 'x'.repeat(MiB - 1)],
    ['throws undefined', 'invalid-value', () => raise(undefined)],
    ['throws too much', 'invalid-value', () => raise('x'.repeat(MiB))],
  ])('R9: changes nothing if it %s', async (_, code, action) => {
    expect(await failureOf(action)).toMatchObject({ code });
  });

  test.each([-1, Number.NaN, Infinity])('R9: cannot set a timer for %s ms', async (ms) => {
    expect(await failureOf((_, call) => call.after(ms, 'touch'))).toBeInstanceOf(RangeError);
  });

  test.each([['text'], [null], [{ seat: 1 }]])('R9: can throw %j', async (thrown) => {
    expect(await failureOf(() => raise(thrown))).toEqual(thrown);
  });

  test("R9: passes on its error's class, fields and cause", async () => {
    const thrown = Object.assign(new RangeError('taken', { cause: new Error('why') }), { seat: 1 });
    const error = await failureOf(() => raise(thrown));
    expect(error).toBeInstanceOf(RangeError);
    expect(error).toMatchObject({ message: 'taken', seat: 1, cause: { message: 'why' } });
  });

  test('R9: can throw the draft, or an error that refers to it', async () => {
    const draft = await failureOf((value) => raise(Object.assign(value, { item: 1 })));
    expect(draft).toMatchObject({ item: 1 });
    for (const field of ['cause', 'seat']) {
      const fail: Action = (value) =>
        raise(Object.assign(new Error('taken'), { [field]: Object.assign(value, { item: 1 }) }));
      expect(await failureOf(fail)).toMatchObject({ message: 'taken', [field]: { item: 1 } });
    }
  });
});

test('R9: actions that share a step are each atomic, and share no objects', async () => {
  const sim = simulateMode('devices', { nodes: 2 });
  const fresh = { count: 0 };
  const initial = Object.fromEntries(range(200).map((id) => [`row-${id}`, fresh]));
  const app = await openApp(sim, initial as Record<string, object> & { a?: object }, {
    reset: (draft) => void Object.assign(draft, { a: fresh }),
    copy: (draft) => void Object.assign(draft, { b: draft.a }),
    increment: (draft) => Object.assign(draft.a as object, { count: Object(draft.a).count + 1 }),
    corrupt: (draft) => void Object.assign(draft.a as object, { count: Number.NaN }),
    inflate: (draft) => void Object.assign(draft.a as object, { count: 'x'.repeat(4 * MiB) }),
    fail: (draft) => raise(delete draft['row-0']),
  });
  const wire = new Wiretap(sim);
  const { reset, copy, increment, corrupt, inflate, fail } = app('n2').actions;
  const calls = [reset, increment, copy, corrupt, inflate, fail, increment].map((act) => act());
  const outcomes = await drive(sim, Promise.all(calls.map(outcomeOf)));
  expect(wire.ofType('accept').filter(({ message }) => message.update)).toHaveLength(1);
  expect(outcomes).toEqual([
    undefined,
    { count: 1 },
    undefined,
    'invalid-value',
    'too-large',
    true,
    { count: 2 },
  ]);
  const expected = { ...initial, a: { count: 2 }, b: { count: 1 } };
  expect(Object.entries(app('n2').value)).toEqual(Object.entries(expected));
  expect(fresh).toEqual({ count: 0 });
});

describe.each(MODES)('a call (%s)', (mode) => {
  test('R7: waits for readiness, and resolves once the value includes it', async () => {
    const sim = simulateMode(mode);
    const seen = sim.ids.map(async (id) => {
      const list = listOn(sim, id);
      expect([list.isReady, list.value]).toEqual([false, []]);
      const length = await list.actions.add(id);
      return list.isReady && list.value[length - 1];
    });
    expect(await drive(sim, Promise.all(seen))).toEqual(sim.ids);
  });

  test.each(['unsent', 'lost', 'delivered'])(
    'R7: does not block or reorder the queue when it is aborted while %s',
    async (fate) => {
      const { sim, list, followers } = await room(mode);
      const wire = new Wiretap(sim);
      const { add } = list(followers[0]).actions;
      const controller = new AbortController();
      if (fate === 'lost') wire.drop = () => true;
      const calls = [add('a'), outcomeOf(add('b', { signal: controller.signal })), add('c')];
      if (fate !== 'unsent') await sim.runUntil(() => wire.ofType('calls').length > 0);
      controller.abort('reason');
      wire.drop = null;
      expect((await drive(sim, Promise.all([...calls, add('d')])))[1]).toBe('reason');
      expect(list(followers[0]).value.join('')).toBe(fate === 'delivered' ? 'abcd' : 'acd');
    },
  );

  test('R7: that timed out cannot run after a later one', async () => {
    const { sim, list, leader, followers } = await room(mode);
    const wire = new Wiretap(sim);
    wire.drop = () => true;
    const { add } = list(followers[0]).actions;
    const calls = [add('a'), add('b', { timeoutMs: 100 }), add('c')] as const;
    await expect(drive(sim, calls[1], 110)).rejects.toThrow('0.1 s and may still take effect');
    wire.drop = null;
    await drive(sim, calls[2]);
    for (const { from, to, message } of wire.ofType('calls')) wire.inject(from, to, message);
    await sim.run(1000);
    expect(list(leader).value).toEqual(['a', 'c']);
  });

  test('rejects with left once the node leaves, as does ready()', async () => {
    const { sim, list, followers } = await room(mode);
    const [id] = followers;
    new Wiretap(sim).drop = () => true;
    const use = (name: string) => {
      const other = replicated(sim.node(id), name, {}, { actions: {} });
      return Promise.all([list(id).actions.add('a'), other.ready()].map(outcomeOf));
    };
    const pending = use('before');
    sim.leave(id);
    expect(await drive(sim, pending)).toEqual(['left', 'left']);
    expect(await use('after')).toEqual(['left', 'left']);
  });
});

test('a call times out after 30 s and says why, while ready() waits until it is aborted', async () => {
  const sim = simulateMode('quorum', { nodes: 1 });
  const list = listOn(sim, 'n1');
  const controller = new AbortController();
  const { signal } = controller;
  const ready = outcomeOf(list.ready({ signal }));
  await expect(drive(sim, list.actions.add('a'))).rejects.toMatchObject({
    code: 'timeout',
    message: 'list.add() timed out after 30 s and did not run. The cluster has no leader.',
  });
  await sim.run(120_000);
  controller.abort('reason');
  expect(await ready).toBe('reason');
  await expect(list.actions.add('a', { signal })).rejects.toBe('reason');
});

test.each(['n1', 'n2'])(
  'inputs and results are copies, and the value is frozen (%s)',
  async (id) => {
    const sim = simulateMode('devices');
    const app = await openApp(sim, [] as string[][], {
      put(draft, row: string[]) {
        row.push('action');
        return draft[draft.push(row) - 1];
      },
    });
    const input = ['input'];
    const call = app(id).actions.put(input);
    input.push('late');
    (await drive(sim, call))?.push('result');
    expect([input, app(id).value]).toEqual([['input', 'late'], [['input', 'action']]]);
    expect([app(id).value, app(id).value[0]].map(Object.isFrozen)).toEqual([true, true]);
  },
);

test('the value keeps its identity across reads and failovers', async () => {
  const sim = simulateMode('devices');
  const actions = { add: (list: number[]) => list.push(1), read: (list: number[]) => list };
  const app = replicated(sim.node('n3'), 'app', [] as number[], { actions });
  const { subscribe } = app;
  const seen = new Set<unknown>();
  const unsubscribe = subscribe(() => seen.add(app.value));
  await openApp(sim, [] as number[], actions);
  await drive(sim, Promise.all([app.actions.add(), app.actions.add()]));
  sim.leave('n1');
  expect(await drive(sim, app.actions.read())).toEqual([1, 1]);
  unsubscribe();
  await drive(sim, app.actions.add());
  expect([...seen]).toEqual([[], [], [1, 1]]);
});

test('R4: slow actions are spread over steps, in which callers take turns', async () => {
  const sim = simulateMode('devices');
  const { platform } = sim.node('n1').engine;
  const now = platform.now.bind(platform);
  let busyMs = 0;
  platform.now = () => now() + busyMs;
  const app = await openApp(sim, [] as string[], {
    work(list, _: undefined, call: ActionContext) {
      busyMs += 20;
      return list.push(call.from.id);
    },
  });
  const onChange = vi.fn();
  app('n1').addEventListener('change', onChange);
  const flood = Promise.all(range(40).map(() => app('n2').actions.work()));
  await sim.run(50);
  expect(await drive(sim, app('n3').actions.work())).toBeLessThan(15);
  await drive(sim, flood);
  expect(onChange.mock.calls.length).toBeGreaterThanOrEqual(20);
});

test('subscribe() passes the value immediately, once ready and after each change', async () => {
  const sim = simulateMode('devices');
  const list = listOn(sim, 'n1');
  const [early, late] = [vi.fn(), vi.fn()];
  list.subscribe(early);
  expect(early.mock.calls).toEqual([[[]]]);
  await drive(sim, list.ready());
  await sim.run(1000);
  list.subscribe(late);
  await drive(sim, list.actions.add('a'));
  // After the immediate call, the action becomes pending, commits, and is saved.
  expect(late.mock.calls).toEqual([[[]], [[]], [['a']], [['a']]]);
  expect(early.mock.calls).toEqual([[[]], ...late.mock.calls]);
});

test('invalid arguments are rejected by name', async () => {
  const sim = simulateMode('devices');
  const node = sim.node('n1');
  const actions = {};
  const cases: [string, ...unknown[]][] = [
    ['await join()', Promise.resolve(node), 'a', {}, { actions }],
    ['name', node, '', {}, { actions }],
    ['name', node, 'é'.repeat(65), {}, { actions }],
    ['an object or an array', node, 'a', 0, { actions }],
    ['replicated()', node, 'a', {}],
    ['actions.add', node, 'a', {}, { actions: { add: 1 } }],
    ['version', node, 'a', {}, { actions, version: 1.5 }],
    ['version', node, 'a', {}, { actions, version: Number.MAX_SAFE_INTEGER }],
    ['migrate', node, 'a', {}, { actions, migrate: 1 }],
    ['user', node, 'a', {}, { actions, user: '' }],
    ['persist', node, 'a', {}, { actions, persist: 'no' }],
    ['migration', node, 'a', {}, { actions, migration: () => ({}) }],
  ];
  for (const [text, ...args] of cases)
    expect(() => Reflect.apply(replicated, null, args), text).toThrow(text);
  const list = listOn(sim, 'n1');
  expect(() => list.subscribe(1 as never)).toThrow('listener');
  await expect(list.ready({ signal: 1 as never })).rejects.toThrow('signal');
  await expect(list.actions.add('a', { timeoutMs: -1 })).rejects.toThrow('timeoutMs');
  await expect(list.actions.add('a', 'b' as never)).rejects.toThrow('list.add(input, options)');
});
