import { describe, expect, test } from 'vitest';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { drive, listOn, room, simulateMode } from './room.ts';
import {
  addMany,
  codesOf,
  heal,
  healTo,
  openApp,
  outcomeOf,
  range,
  readMany,
  split,
  watchRollbacks,
} from './story.ts';
import { Wiretap } from './wiretap.ts';

describe('an ordinary day', () => {
  test.each([1, 3])('R21: all %i members reload', async (nodes) => {
    const { sim, list } = await room('devices', { nodes });
    const items = await addMany(sim, 'n1', 20);
    for (const id of sim.ids) list(sim.restart(id).id);
    const rollbacks = watchRollbacks(sim);
    await healTo(sim, items);
    expect(rollbacks).toEqual({});
  });

  test.each([
    ['pause', 'n2', 'n1'],
    ['freeze', 'n1', 'n2'],
  ] as const)('R21: during a %s of %s, %s works and reloads', async (fault, asleep, awake) => {
    const { sim, add } = await room('devices', { nodes: 2 });
    const before = await addMany(sim, asleep, 10);
    sim[fault](asleep);
    const during = await addMany(sim, awake, 5);
    await add(sim.restart(awake).id, 'after');
    sim.resume(asleep);
    const rollbacks = watchRollbacks(sim);
    await healTo(sim, [...before, ...during, 'after']);
    expect(rollbacks).toEqual({});
  });

  test('R13: two newcomers start while the host is offline', async () => {
    const { sim, list, add } = await room('devices', { nodes: 1 });
    const items = await addMany(sim, 'n1', 50);
    for (const id of ['n2', 'n3']) list(sim.add(id).id);
    const rollbacks = watchRollbacks(sim);
    await split(sim, ['n1']);
    await add('n2', 'newcomers');
    await healTo(sim, [...items, 'newcomers']);
    expect(rollbacks).toEqual({});
  });

  async function tickingRoom() {
    const sim = simulateMode('devices', { nodes: 2 });
    const app = await openApp(sim, [] as boolean[], {
      tick: (_, __, call: ActionContext) => call.after(200, 'tick'),
      note: (notes, _, call: ActionContext) => notes.push(call.isReplay),
    });
    const note = (count: number) =>
      drive(sim, Promise.all(range(count).map(() => app('n2').actions.note())));
    return { sim, app, note, tick: () => drive(sim, app('n1').actions.tick()) };
  }

  test('R13: a host goes offline with a repeating timer while its guest works', async () => {
    const { sim, app, note, tick } = await tickingRoom();
    await tick();
    await split(sim, ['n1']);
    await note(60);
    await heal(sim);
    expect([app('n1').value.length, app('n2').value.length]).toEqual([60, 60]);
  });

  test('R12: two calls outweigh one call and many timers', async () => {
    const { sim, app, note, tick } = await tickingRoom();
    await split(sim, ['n1']);
    await tick();
    await note(2);
    await sim.run(5000);
    await heal(sim);
    expect(app('n1').value).toEqual([false, false]);
  });

  test('R13: any member replays a call whose author has gone, in the order that it ran', async () => {
    const { sim, add } = await room('devices', { nodes: 5 });
    await split(sim, ['n4', 'n5']);
    for (const [at, id] of ['n5', 'n4', 'n5'].entries()) await add(id, `${at}`);
    sim.crash('n5');
    await add('n1', 'room');
    await readMany(sim, 'n1', 2);
    await healTo(sim, ['room', '0', '1', '2']);
  });

  test('R13: a newcomer is ready before it has the log, and can replay it later', async () => {
    const { sim, list, add } = await room('devices');
    await split(sim, ['n3']);
    await add('n1', 'room');
    await readMany(sim, 'n1', 100);
    const items = await addMany(sim, 'n3', 200);
    sim.add('n4');
    sim.net.partition([['n3', 'n4']]);
    const wire = new Wiretap(sim);
    wire.drop = ({ message }) => message.type === 'chunk';
    await drive(sim, list('n4').ready());
    expect(list('n4').value).toEqual(items);
    expect(JSON.stringify(wire.updatesTo('n4'))).not.toContain('"input":"n3 191"');
    wire.drop = null;
    await sim.run(3000);
    sim.crash('n3');
    const rollbacks = watchRollbacks(sim);
    await healTo(sim, ['room', ...items]);
    expect(rollbacks).toEqual({});
  });

  test('R21: a tab takes over the calls of a sibling that closes on another fork', async () => {
    const nodes = ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id, device: id === 'n4' ? 'n3' : id }));
    const { sim, add } = await room('devices', { nodes });
    await split(sim, ['n4']);
    await add('n4', 'sibling');
    await add('n3', 'room');
    sim.crash('n4');
    await add(sim.restart('n3').id, 'reloaded');
    await healTo(sim, ['room', 'sibling', 'reloaded']);
  });
});

describe('a replay', () => {
  test('R13: keeps the id, the caller and the first time, and sets its timers again', async () => {
    const sim = simulateMode('devices');
    const describeCall = ({ after, cancel, ...call }: ActionContext) => ({
      ...call,
      random: call.random(),
      online: [...call.online],
    });
    const app = await openApp(sim, [] as ReturnType<typeof describeCall>[], {
      start(calls, _, call: ActionContext) {
        calls.push(describeCall(call));
        call.after(1000, 'ring');
      },
      ring: (calls, _, call: ActionContext) => void calls.push(describeCall(call)),
      read: () => undefined,
    });
    await split(sim, ['n3']);
    await drive(sim, Promise.all([app('n1').actions.read(), app('n3').actions.start()]));
    await sim.run(2000);
    const [first, timer] = app('n3').value;
    expect(first).toMatchObject({ isReplay: false, firstRunAt: first?.now, online: ['n3'] });
    await heal(sim);
    const again = { now: expect.any(Number), online: expect.arrayContaining(['n1', 'n3']) };
    expect(app('n1').value).toEqual([
      { ...first, ...again, isReplay: true },
      { ...timer, ...again, firstRunAt: expect.any(Number) },
    ]);
    expect(app('n1').value[0]?.now).toBeGreaterThan(timer?.now as number);
    expect(timer?.id).not.toBe(first?.id);
  });

  test('R13: takes no time, and can be refused by its action', async () => {
    const sim = simulateMode('devices');
    const app = await openApp(sim, [] as string[], {
      hold(holds, name: string, call: ActionContext) {
        if (holds.push(name) > 1) throw new Error('held');
        call.after(1000, 'release');
      },
      release: (holds) => void holds.pop(),
      roll(holds, _, call: ActionContext) {
        if (call.isReplay) throw 'too late';
        holds.push('six');
      },
      read: () => undefined,
    });
    const notices: unknown[] = [];
    app('n3').addEventListener('rollback', ({ calls }) => notices.push(...calls));
    await split(sim, ['n3']);
    const { read } = app('n1').actions;
    await drive(sim, Promise.all([read(), read(), app('n3').actions.hold('a')]));
    await sim.run(2000);
    await drive(sim, Promise.all([app('n3').actions.hold('b'), app('n3').actions.roll()]));
    await heal(sim);
    expect(notices).toMatchObject([
      { name: 'hold', input: 'b', fate: 'rejected', error: { message: 'held' } },
      { name: 'roll', fate: 'rejected', error: 'too late' },
    ]);
  });

  test('R13: does not run a call that had failed, or stop at one that throws', async () => {
    const { sim, list, add } = await room('devices');
    await add('n1', 'freed');
    await split(sim, ['n3']);
    const [host, guest] = [list('n1').actions, list('n3').actions];
    await drive(sim, Promise.all([host.remove('freed'), host.claim('seat')]));
    const calls = ['freed', 'seat', 'last'].map((item) => outcomeOf(guest.claim(item)));
    expect(await drive(sim, Promise.all(calls))).toEqual([expect.any(Error), undefined, undefined]);
    await healTo(sim, ['seat', 'last']);
    expect(sim.ids.flatMap((id) => codesOf(sim, id, 'fault'))).toEqual([]);
  });

  test('R12: follows a majority, even if a cut-off leader proposed one more step', async () => {
    const { sim, list, add } = await room('devices');
    sim.net.partition([['n1']]);
    const { actions } = list('n1');
    const calls = ['a', 'b', 'c'].map((item) => actions.add(item, { timeoutMs: 60_000 }));
    await add('n2', 'majority');
    await readMany(sim, 'n2', 1);
    await drive(sim, Promise.all(calls));
    await healTo(sim, ['majority', 'a', 'b', 'c']);
  });

  test("R12: replays yesterday's last call after a busier morning", async () => {
    const { sim, list, add } = await room('devices', { nodes: 2 });
    sim.leave('n2');
    await add('n1', 'evening');
    sim.crash('n1');
    await sim.run(60_000);
    const items = await addMany(sim, sim.restart('n2').id, 3);
    expect(list('n2').status).toBe('provisional');
    list(sim.restart('n1').id);
    await healTo(sim, [...items, 'evening']);
    expect(list('n2').status).toBe('connected');
  });

  test('R14: runs on the migrated state when older code wins', async () => {
    const { sim, add } = await room('devices');
    await split(sim, ['n3']);
    await add('n1', 'old');
    const next = upgraded(sim.restart('n3'));
    await drive(sim, next.actions.add('new'));
    await heal(sim);
    expect(next.value).toEqual({ items: ['old', 'new'] });
  });
});

function upgraded(node: Parameters<typeof replicated>[0]) {
  return replicated(
    node,
    'list',
    { items: [] as string[] },
    {
      version: 1,
      migrate: (items: string[]) => ({ items }),
      actions: { add: ({ items }, item: string) => items.push(item) },
    },
  );
}

test('R21: a copy from newer code is reported, and kept for that code', async () => {
  const sim = simulateMode('devices', { nodes: 1 });
  await drive(sim, upgraded(sim.node('n1')).actions.add('new'));
  const old = listOn(sim, sim.restart('n1').id);
  const refusal = { code: 'outdated-version' };
  await expect(drive(sim, old.actions.add('old'))).rejects.toMatchObject(refusal);
  expect(codesOf(sim, 'n1', 'fault')).toEqual(['outdated-version']);
  const next = upgraded(sim.restart('n1'));
  await sim.run(15_000);
  expect(next.value.items).toEqual(['new']);
});

describe('a rollback', () => {
  const notice = {
    name: 'claim',
    input: 'seat',
    fate: 'rejected',
    error: new Error('seat is taken'),
  };

  /** n1 and the nodes that are cut off both claim the seat. */
  async function conflict(nodes: number, ...cutOff: [string, ...string[]]) {
    const { sim, list } = await room('devices', { nodes });
    await split(sim, cutOff);
    for (const id of ['n1', cutOff[0]]) await drive(sim, list(id).actions.claim('seat'));
    return { sim, list };
  }

  test('R23: tells only the author, once, and before change', async () => {
    const { sim, list } = await conflict(5, 'n4', 'n5');
    const rollbacks = watchRollbacks(sim);
    const guest = list('n4');
    const pendingAtEvents: unknown[] = [];
    guest.subscribe(() => rollbacks['n4'] ?? pendingAtEvents.push(guest.pending));
    await healTo(sim, ['seat']);
    expect(pendingAtEvents.at(-1)).toBe(1);
    await drive(sim, sim.node('n1').leadership.transfer('n2'));
    await sim.run(2000);
    expect(rollbacks).toEqual({
      n4: [{ previous: ['seat'], calls: [notice], isTruncated: false }],
    });
  });

  test('R23: reaches an author that was closed, even if it listens late', async () => {
    const { sim, list } = await conflict(5, 'n4', 'n5');
    sim.crash('n4');
    await heal(sim);
    await drive(sim, list(sim.restart('n4').id).ready());
    await sim.run(2000);
    const rollbacks = watchRollbacks(sim);
    await sim.run(0);
    expect(rollbacks).toEqual({
      n4: [{ previous: ['seat'], calls: [notice], isTruncated: false }],
    });
  });

  test('R23: says when a later merge restores a call', async () => {
    const { sim, list } = await room('devices', { nodes: 5 });
    await split(sim, ['n3'], ['n4', 'n5']);
    await drive(sim, list('n4').actions.claim('seat'));
    await drive(sim, list('n3').actions.claim('seat'));
    await addMany(sim, 'n3', 1);
    const rollbacks = watchRollbacks(sim, ['n4']);
    await split(sim, ['n3', 'n4'], ['n5']);
    expect(rollbacks).toMatchObject({ n4: [{ calls: [notice] }] });
    // The history in which the call succeeded becomes the stronger one.
    await split(sim, ['n3', 'n4']);
    await addMany(sim, 'n1', 5);
    await heal(sim);
    const restored = { ...notice, fate: 'restored', error: undefined };
    expect(rollbacks).toMatchObject({ n4: [{ calls: [notice] }, { calls: [restored] }] });
  });
});
