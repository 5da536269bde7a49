import { describe, expect, it, vi } from 'vitest';
import { halved } from '../../../../../test-support/fault-schedules/schedule-count.ts';
import { endpointOf } from '../../../src/features/service/endpoint.ts';
import { simulateFeed, upTo } from './simulated-feed.ts';

type Feed = ReturnType<typeof simulateFeed>;

async function setUp(seed = 1) {
  const feed = simulateFeed({ seed });
  await feed.sim.run(2000);
  const leader = feed.leader();
  const [follower, other] = feed.sim.ids.filter((id) => id !== leader) as [string, string];
  return { ...feed, first: leader, follower, other };
}

/** The simulator pauses between tasks. A blocked page does not finish its current one either. */
function block(sim: Feed['sim'], id: string): () => void {
  sim.pause(id);
  const { peers } = endpointOf(sim.node(id), 'test').context.sessions;
  const spies = [...peers].map((session) => vi.spyOn(session, 'flush').mockReturnValue());
  return () => {
    for (const spy of spies) spy.mockRestore();
    sim.resume(id);
  };
}

describe.each(halved([1, 2, 3, 4, 5]))('under steady traffic (seed %i)', (seed) => {
  it.each<[string, (feed: Feed & { follower: string }) => unknown]>([
    ['its connection drops', ({ context }) => context().fail(new Error('Dropped'))],
    ['it leaves', ({ sim, leader }) => sim.leave(leader())],
    ['it hands over', (feed) => feed.sim.node(feed.leader()).leadership.transfer(feed.follower)],
  ])(
    'H14, H18: no event is lost or repeated, and there is one gap, when %s',
    async (_, disturb) => {
      const feed = await setUp(seed);
      await feed.traffic(200);
      disturb(feed);
      await feed.traffic(2000);
      await feed.sim.run(100);
      for (const heard of feed.sim.running.map(feed.heard)) {
        expect(heard.filter((it) => it === 'gap')).toHaveLength(1);
        expect(heard.filter((it) => it !== 'gap')).toEqual(upTo(feed.server.sent));
      }
    },
  );

  it.each(['crash', 'pause'] as const)(
    'H14a, H15: after a %s, there is one gap, and the next leader resumes from the cursor',
    async (fault) => {
      const { sim, server, first, follower, other, heard, traffic } = await setUp(seed);
      await traffic(200);
      sim[fault](first);
      await traffic(5000);
      await sim.run(100);
      for (const id of [follower, other]) {
        expect(heard(id).filter((it) => it === 'gap')).toHaveLength(1);
        expect(heard(id).filter((it) => it !== 'gap')).toEqual(upTo(server.sent));
      }
    },
  );

  it("H14: a hung leader gets its successor's events, and its own late ones reach nobody", async () => {
    const { sim, server, first, heard, traffic, context } = await setUp(seed);
    const stale = context();
    await traffic(200);
    sim.pause(first);
    await traffic(5000);
    sim.resume(first);
    stale.emit(-1);
    await traffic(500);
    await sim.run(100);
    for (const id of sim.ids)
      expect(heard(id).filter((it) => it !== 'gap')).toEqual(upTo(server.sent));
  });
});

it.each([0, 2500])(
  'H14a: events and values keep their order after a pause of %i ms',
  async (ms) => {
    const { sim, seen, first, context } = await setUp();
    const { emit, publish } = context();
    // The followers pause too, or one of them could take over.
    for (const id of sim.ids) sim.pause(id);
    await sim.run(ms);
    for (const id of sim.ids) sim.resume(id);
    for (const number of [1, 2]) {
      publish(10 * number);
      emit(number);
    }
    publish(30);
    await sim.run(100);
    for (const id of sim.ids.filter((id) => ms === 0 || id !== first))
      expect(seen.get(id)).toEqual(['value 10', 1, 'value 20', 2, 'value 30']);
  },
);

it('H14b: outside a burst, an event leaves in the task that emitted it', async () => {
  const { sim, first, follower, other, heard, context } = await setUp();
  const { emit } = context();
  for (const event of [1, 2]) {
    emit(event);
    await new Promise(setImmediate);
  }
  sim.pause(first);
  await sim.run(100);
  for (const id of [follower, other]) expect(heard(id)).toEqual([1, 2]);
});

it.each([1, 100])(
  'H14b: a leader whose listener hangs on the last of %i events does not get it again',
  async (count) => {
    const { sim, server, first, heard, onEvent, context } = await setUp();
    let unblock: (() => void) | undefined;
    onEvent.mockImplementation((id) => {
      if (id === first && heard(id).length === count) unblock = block(sim, id);
    });
    const { emit, publish } = context();
    for (let event = 1; event <= count; event += 1) {
      emit(event);
      publish(event);
      await new Promise(setImmediate);
    }
    server.sent = count + 1;
    await sim.run(6000);
    unblock?.();
    await sim.run(1000);
    for (const id of sim.ids)
      expect(heard(id).filter((it) => it !== 'gap')).toEqual(upTo(count + 1));
  },
);

it('H14: what a listener emits comes after the event that it is handling', async () => {
  const { sim, first, heard, onEvent, context } = await setUp();
  onEvent.mockImplementationOnce(() => context().emit(3));
  context().emit(1);
  context().emit(2);
  await sim.run(100);
  expect(onEvent).toHaveBeenNthCalledWith(1, first);
  for (const id of sim.ids) expect(heard(id)).toEqual([1, 2, 3]);
});

it('H15: a leader that hangs as soon as its factory starts leaves a gap', async () => {
  const { sim, first, heard, onConnect } = await setUp();
  onConnect.mockImplementationOnce((id) => block(sim, id));
  sim.leave(first);
  await sim.run(6000);
  expect(sim.awake.map(heard)).toEqual([['gap']]);
});

it('H14b: a burst holds back at most 32 events', async () => {
  const { sim, first, follower, heard, context } = await setUp();
  const { emit } = context();
  for (const event of upTo(200)) {
    emit(event);
    await new Promise(setImmediate);
  }
  block(sim, first);
  await sim.run(100);
  expect(heard(follower).length).toBeGreaterThanOrEqual(200 - 32);
});

it('H14: a blocked tab holds up nobody, and gets everything afterward', async () => {
  const { sim, server, follower, other, heard } = await setUp();
  sim.pause(follower);
  server.sent = 20_000;
  await sim.run(1000);
  expect(heard(other)).toEqual(upTo(20_000));
  sim.resume(follower);
  await sim.run(1000);
  expect(heard(follower)).toEqual(upTo(20_000));
});

it('H15: a tab that falls 32 MiB behind gets a gap after the last event that it missed', async () => {
  const { sim, follower, other, seen, context } = await setUp();
  const { emit } = context();
  sim.pause(follower);
  for (let count = 0; count < 100; count += 1) {
    emit('x'.repeat(2 ** 20));
    await sim.run(20);
  }
  sim.resume(follower);
  await sim.run(1000);
  emit('next');
  await sim.run(100);
  const summary = (id: string) => seen.get(id)?.map((it) => `${it}`.slice(0, 4));
  expect(summary(other)).toEqual([...Array(100).fill('xxxx'), 'next']);
  expect(summary(follower)).toEqual([...Array(32).fill('xxxx'), 'gap', 'next']);
});

it('H15: values between events count toward the backlog', async () => {
  const { sim, follower, heard, context } = await setUp();
  const { emit, publish } = context();
  sim.pause(follower);
  for (const count of upTo(100)) {
    publish(`${count}`.padEnd(2 ** 20));
    emit(count);
    await sim.run(20);
  }
  sim.resume(follower);
  await sim.run(1000);
  expect(heard(follower)).toEqual([...upTo(32), 'gap']);
});

it('H15: a flood during an unconfirmed term is bounded, and is a gap in every tab', async () => {
  const { sim, seen, context } = await setUp();
  const { emit } = context();
  for (const id of sim.ids) sim.pause(id);
  await sim.run(2500);
  for (const id of sim.ids) sim.resume(id);
  for (let count = 0; count < 100; count += 1) emit('x'.repeat(2 ** 20));
  await sim.run(1000);
  for (const list of seen.values())
    expect(list.map((it) => `${it}`.slice(0, 3))).toEqual([...Array(32).fill('xxx'), 'gap']);
});

it('H15: a tab that was frozen gets a gap', async () => {
  const { sim, follower, other, heard } = await setUp();
  sim.freeze(follower);
  await sim.run(1000);
  sim.thaw(follower);
  await sim.run(1000);
  expect([heard(follower), heard(other)]).toEqual([['gap'], []]);
});

it('H15: a blocked tab that has missed a whole term gets a gap when it takes over', async () => {
  const { sim, server, first, follower, other, heard } = await setUp();
  sim.leave(other);
  sim.pause(follower);
  sim.leave(first);
  server.sent = 2;
  sim.add('brief');
  await sim.run(20_000);
  sim.leave('brief');
  sim.resume(follower);
  await sim.run(5000);
  expect([heard('brief'), heard(follower)[0]]).toEqual([['gap', 1, 2], 'gap']);
});

it('H14: a tab that opens later gets neither earlier events nor a gap', async () => {
  const { sim, server, heard } = await setUp();
  server.sent = 3;
  await sim.run(100);
  sim.add('late');
  await sim.run(500);
  server.sent = 4;
  await sim.run(100);
  expect(heard('late')).toEqual([4]);
});

it('H15: an event that a tab cannot deserialize is a gap in that tab only', async () => {
  const { sim, server, follower, other, heard, warn } = await setUp();
  const { payloads } = endpointOf(sim.node(follower), 'test');
  const unpack = payloads.unpack.bind(payloads);
  vi.spyOn(payloads, 'unpack').mockImplementationOnce((_, ...labels) => unpack(null, ...labels));
  server.sent = 2;
  await sim.run(100);
  expect([heard(follower), heard(other)]).toEqual([['gap', 2], upTo(2)]);
  expect(warn.mock.calls.join()).toContain(
    'reported invalid-value: emit(): the receiver could not',
  );
});
