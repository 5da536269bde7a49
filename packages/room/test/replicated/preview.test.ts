import { describe, expect, test, vi } from 'vitest';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { drive, listOn, MODES, room, simulateMode } from './room.ts';
import { addMany, heal, openApp, outcomeOf, readMany, split } from './story.ts';
import { Wiretap } from './wiretap.ts';

describe.each(MODES)('%s', (mode) => {
  test('R22: preview shows a call immediately, and is stable until something changes', async () => {
    const { sim, list, add, leader, followers } = await room(mode);
    const replica = list(followers[0]);
    const wire = new Wiretap(sim);
    wire.drop = ({ message }) => message.type === 'calls';
    const onChange = vi.fn();
    replica.addEventListener('change', onChange);
    const calls = ['a', 'a', 'b'].map((item) => outcomeOf(replica.actions.claim(item)));
    const { preview } = replica;
    expect([replica.value, preview, replica.pending]).toEqual([[], ['a', 'b'], 3]);
    expect(Object.isFrozen(preview)).toBe(true);
    await Promise.resolve();
    expect(onChange).toHaveBeenCalledOnce();
    await sim.run(2000);
    expect(replica.preview).toBe(preview);
    expect(onChange).toHaveBeenCalledOnce();
    await add(leader, 'b');
    await sim.run(200);
    expect([replica.preview, list(leader).preview]).toEqual([['b', 'a'], ['b']]);
    wire.drop = null;
    await drive(sim, Promise.all(calls));
    expect(replica.preview).toBe(replica.value);
    expect(replica.pending).toBe(0);
  });

  test('R22: preview drops a call that is aborted or times out', async () => {
    const { sim, list, followers } = await room(mode);
    const replica = list(followers[0]);
    new Wiretap(sim).drop = () => true;
    const seen: string[] = [];
    replica.addEventListener('change', () => seen.push(replica.preview.join('')));
    const controller = new AbortController();
    void outcomeOf(replica.actions.add('a', { signal: controller.signal }));
    void outcomeOf(replica.actions.add('b', { timeoutMs: 1000 }));
    await sim.run(100);
    controller.abort();
    await sim.run(2000);
    expect(seen).toEqual(['ab', 'b', '']);
  });

  test('R22: preview no longer has a call when it rejects, so an editor can reset from it', async () => {
    const { sim, list, leader, followers } = await room(mode);
    const replica = list(followers[0]);
    const { claim, add } = list(leader).actions;
    void Promise.all([claim('a'), add('b')]);
    const previews = [replica.actions.claim('b'), replica.actions.add('c', { timeoutMs: 1 })].map(
      (call) => call.catch(() => replica.preview),
    );
    expect(replica.preview).toEqual(['b', 'c']);
    const [thrown, timedOut] = await drive(sim, Promise.all(previews));
    expect((thrown as string[]).slice(0, 2)).toEqual(['a', 'b']);
    expect(timedOut).not.toContain('c');
  });

  test('R22: preview changes only with a change event, also before the state is ready', async () => {
    const sim = simulateMode(mode);
    const actions = {
      sit: (users: string[], _: undefined, call: ActionContext) => users.push(call.from.user),
    };
    const open = (id: string) => replicated(sim.node(id), 'app', [] as string[], { actions });
    const [app] = sim.ids.map(open) as [ReturnType<typeof open>];
    let { preview } = app;
    app.addEventListener('change', () => ({ preview } = app));
    void app.actions.sit();
    expect([app.isReady, app.preview.length]).toEqual([false, 1]);
    await Promise.resolve();
    await sim.runUntil(() => {
      expect(open('n1').preview).toBe(preview);
      expect(preview).toEqual([app.user]);
      return app.pending === 0;
    });
  });

  test('R22: a trial run has the id of the real one, and sets no timer', async () => {
    const sim = simulateMode(mode);
    const app = await openApp(sim, [] as unknown[], {
      note(notes, _, { id, isPreview, after }: ActionContext) {
        notes.push({ id, isPreview });
        after(10, 'ring');
      },
      ring: (notes) => notes.push('ring'),
    });
    for (const id of ['n2', 'n2', 'n3']) void app(id).actions.note();
    const trials = [...app('n2').preview, ...app('n3').preview] as { id: string }[];
    expect(trials).toMatchObject(Array(3).fill({ isPreview: true }));
    expect(new Set(trials.map(({ id }) => id)).size).toBe(3);
    await sim.run(1000);
    const notes = trials.map(({ id }) => ({ id, isPreview: false }));
    expect(app('n1').value).toEqual(expect.arrayContaining(notes));
    expect(app('n1').value).toHaveLength(6);
  });

  test('R24: status is connecting until ready and during a failover, and closed after leaving', async () => {
    const { sim, list, leader, followers } = await room(mode);
    const replica = list(sim.add('n4').id);
    const seen = [replica.status];
    replica.addEventListener(
      'change',
      () => seen.at(-1) === replica.status || seen.push(replica.status),
    );
    await sim.run(3000);
    sim.crash(leader);
    await drive(sim, list(followers[0]).actions.add('a'));
    await sim.run(1000);
    sim.leave('n4');
    await sim.run(1000);
    // A device has no coordinator while it waits for the others to acknowledge its leave.
    const leaving = mode === 'tabs' ? ['closed'] : ['connecting', 'closed'];
    expect(seen).toEqual(['connecting', 'connected', 'connecting', 'connected', ...leaving]);
  });

  test('R25: a user outlives its pages, and is online while one of them responds', async () => {
    const { sim, list, leader, followers } = await room(mode);
    const [id] = followers;
    const { user } = list(id);
    const observer = list(leader);
    const { online } = observer;
    expect(online).toEqual([...new Set(sim.ids.map((each) => list(each).user))].sort());
    expect(online).toHaveLength(mode === 'tabs' ? 1 : 3);
    await drive(sim, observer.actions.add('a'));
    expect(observer.online).toBe(online);
    expect(list(sim.restart(id).id).online).toEqual([]);
    await sim.run(8000);
    expect([list(id).user, observer.online]).toEqual([user, online]);
    let announced = observer.online;
    observer.addEventListener('change', () => (announced = observer.online));
    sim.crash(id);
    await sim.run(8000);
    expect(announced).toEqual(online.filter((each) => mode === 'tabs' || each !== user));
  });

  test('R25: the user option names the caller, and can change unless it has a copy', async () => {
    const sim = simulateMode(mode);
    const actions = {
      look: (_: object, __: undefined, { from, online }: ActionContext) => [from.user, online],
    };
    const open = (id: string, user: string) =>
      replicated(sim.node(id), 'app', {}, { actions, user, persist: mode !== 'devices' });
    const [first, second] = [open('n1', 'bo'), open('n2', 'al'), open('n3', 'bo')];
    expect(first.user).toBe('bo');
    await sim.run(8000);
    expect(await drive(sim, second.actions.look())).toEqual(['al', ['al', 'bo']]);
    open('n2', 'cy');
    expect(await drive(sim, second.actions.look())).toEqual(['cy', ['bo', 'cy']]);
    expect(first.online).toEqual(['bo', 'cy']);
  });

  test('R25: a pending call keeps its user when another one logs in', async () => {
    const sim = simulateMode(mode);
    const actions = {
      sign(draft: { users: string[] }, _: undefined, { from }: ActionContext) {
        draft.users.push(from.user);
      },
    };
    const open = (id: string, user: string) =>
      replicated(
        sim.node(id),
        'app',
        { users: [] as string[] },
        { actions, user, persist: mode !== 'devices' },
      );
    const [, state] = [open('n1', 'bo'), open('n2', 'al'), open('n3', 'bo')];
    await sim.run(8000);
    const before = state.actions.sign();
    open('n2', 'cy');
    const after = state.actions.sign();
    expect(state.preview.users).toEqual(['al', 'cy']);
    await drive(sim, Promise.all([before, after]));
    expect(state.value.users).toEqual(['al', 'cy']);
  });
});

test.each(['devices', 'quorum'] as const)(
  'R25: a call has its user even if the coordinator had evicted the caller (%s)',
  async (mode) => {
    const sim = simulateMode(mode);
    const app = await openApp(sim, {}, { whoami: (_, __, call: ActionContext) => call.from.user });
    await sim.run(3000);
    const id = sim.ids.findLast((each) => !sim.node(each).leadership.isSelf) as string;
    const wire = new Wiretap(sim);
    sim.pause(id);
    await sim.run(40_000);
    wire.drop = ({ message }) => message.type === 'hello';
    const call = app(id).actions.whoami();
    sim.resume(id);
    await sim.run(3000);
    wire.drop = null;
    expect(await drive(sim, call)).toBe(app(id).user);
  },
);

test.each([
  ['devices', 'provisional'],
  ['quorum', 'connecting'],
] as const)('R24: a member that is cut off says so (%s)', async (mode, status) => {
  const { sim, list } = await room(mode);
  await split(sim, ['n3']);
  expect(sim.ids.map((id) => list(id).status)).toEqual(['connected', 'connected', status]);
  await heal(sim);
  expect(list('n3').status).toBe('connected');
});

test.each([
  ['leave', 'connected'],
  ['crash', 'provisional'],
] as const)("R24: after a guest's %s, a room of two is %s", async (fault, status) => {
  const { sim, list, add } = await room('devices', { nodes: 2 });
  sim[fault]('n2');
  await add('n1', 'a');
  await sim.run(40_000);
  expect(list('n1').status).toBe(status);
});

test('R22: preview hides the gap between a merge and its replays', async () => {
  const { sim, list, add } = await room('devices');
  await split(sim, ['n3']);
  await add('n1', 'room');
  await readMany(sim, 'n1', 1);
  const items = await addMany(sim, 'n3', 2);
  const guest = list('n3');
  const previews = new Set<string>();
  guest.addEventListener('change', () => previews.add(guest.preview.join()));
  const wire = new Wiretap(sim);
  wire.drop = ({ message }) => message.type === 'replay';
  await heal(sim);
  const call = guest.actions.add('new');
  await sim.run(1000);
  expect([guest.value, guest.pending]).toEqual([['room'], 3]);
  wire.drop = null;
  expect(await drive(sim, call)).toBe(4);
  const expected = [items, ['room', ...items], ['room', ...items, 'new']];
  expect([...previews]).toEqual(expected.map(String));
});

test('R22: the calls in a saved copy do not count as pending', async () => {
  const { sim } = await room('devices', { nodes: 1 });
  await addMany(sim, 'n1', 5);
  const list = listOn(sim, sim.restart('n1').id);
  const counts = new Set<number>();
  await sim.runUntil(() => counts.add(list.pending) && list.isReady);
  expect([...counts]).toEqual([0]);
});

test.each(['tabs', 'quorum'] as const)(
  'R38h: with %s, the page after a reload neither shows a pending call nor waits for it',
  async (mode) => {
    const { sim, list, add, leader, followers } = await room(mode);
    const [caller] = followers;
    sim.pause(leader);
    const pending = list(caller).actions.add('pending');
    await sim.run(1000);
    expect(list(caller).preview).toEqual(['pending']);
    await expect(
      drive(sim, Promise.all([pending, sim.node(caller).leave()])),
    ).rejects.toMatchObject({ code: 'left' });

    sim.restart(caller);
    await drive(sim, list(caller).ready());
    expect([list(caller).preview, list(caller).pending]).toEqual([[], 0]);
    expect(await add(caller, 'next')).toBe(1);
  },
);
