import { expect, it } from 'vitest';
import { setUp } from './set-up.ts';

/** A server that numbers its orders instead of its events, and has sent the first `count`. */
async function setUpOrders(count: number) {
  const feed = setUp();
  const orders = new Map([[1, 'new']]);

  async function show(handle = feed.feed, loadMs = 0) {
    const view = { list: new Map<number, string>(), loads: 0, errors: [] as unknown[] };
    handle.listen(({ id, state }) => view.list.set(id, state), {
      async onGap() {
        const snapshot = new Map(orders);
        await new Promise((resolve) => setTimeout(resolve, loadMs));
        Object.assign(view, { list: snapshot, loads: view.loads + 1 });
        return Math.max(...snapshot.keys());
      },
      onError: (error) => view.errors.push(error),
    });
    await feed.pass(1000);
    return view;
  }

  async function set(id: number, state: string, waitMs = 1000) {
    orders.set(id, state);
    feed.main().emit({ id, state }, id);
    await feed.pass(waitMs);
  }

  const view = await show();
  for (let id = 2; id <= count; id += 1) await set(id, 'new');
  return { ...feed, orders, view, show, set };
}

it('H21p: an update under a used id reaches every list, without a new connection', async () => {
  const { orders, view, show, set, open, listen, starts, warnings } = await setUpOrders(3);
  const [other, plain] = [await show((await open()).feed), await listen()];

  for (const state of ['paid', 'new']) {
    await set(2, state, 3000);
    expect([view.list, other.list]).toEqual([orders, orders]);
  }
  await set(4, 'new');

  expect([view.list, other.list, view.errors]).toEqual([orders, orders, []]);
  expect(plain.events.map(({ state }) => state)).toEqual(['paid', 'new', 'new']);
  expect([starts(), warnings()]).toEqual([['1'], [expect.stringContaining('cursor of its own')]]);
});

it('H21p: a burst of updates ends with the right list, after few snapshots', async () => {
  const { orders, show, set, pass } = await setUpOrders(3);
  const slow = await show(undefined, 400);

  for (let step = 0; step < 200; step += 1) await set(2, `step ${step}`, 100);
  await pass(15_000);
  expect([slow.list, slow.errors]).toEqual([orders, []]);
  expect(slow.loads).toBeLessThanOrEqual(9);
});

it("H21p: notices an update to the snapshot's last item", async () => {
  const { orders, view, set, pass } = await setUpOrders(1);
  await pass(15_000);
  await set(1, 'paid');
  expect(view.list).toEqual(orders);
});

it('H21p: a new snapshot is not followed by an outdated event', async () => {
  const { orders, view, set, main, pass } = await setUpOrders(1);
  orders.set(0, 'paid');
  main().emit({ id: 0, state: 'paid' }, 0);
  main().emit('tick', 'other');
  await set(0, 'sent');
  await pass(1000);
  expect(view.list.get(0)).toBe('sent');
});

it('H21b: a replay that overlaps loads no snapshot, although its events are stamped', async () => {
  const { main, listen, pass } = setUp();
  const { events, onGap } = await listen(1);

  for (let last = 2; last <= 5; last += 1) {
    for (let id = 1; id <= last; id += 1) main().emit({ id, at: performance.now() }, id);
    main().fail(new Error('Dropped'));
    await pass(5000);
  }
  expect([events.map(({ id }) => id), onGap.mock.calls.length]).toEqual([[2, 3, 4, 5], 1]);
});

it('H21p: compares events that JSON cannot represent', async () => {
  const { main, listen, pass } = setUp();
  const { onGap } = await listen(1);
  const cyclic = { self: {} };
  cyclic.self = cyclic;
  const emit = (...events: [unknown, number][]) => {
    for (const event of events) main().emit(...event);
    return pass(3000);
  };

  const event = (count: bigint) => new Map([[new Date(0), count]]);
  await emit([event(1n), 2], [cyclic, 3], ['last', 4], [event(1n), 2]);
  expect(onGap).toHaveBeenCalledTimes(1);
  await emit([event(2n), 2]);
  expect(onGap).toHaveBeenCalledTimes(2);
  await emit([cyclic, 3]);
});

it('H6b: a long poll that keeps bringing events stays in its tab', async () => {
  const { main, listen, open, pass } = setUp();
  await listen(0);
  const other = await open();

  for (let id = 1; id <= 80; id += 1) {
    main().emit(id, id);
    main().fail(new Error('The response has ended'));
    await pass(1000);
    expect(other.feed.getSnapshot().isLeader).toBe(false);
  }
});
