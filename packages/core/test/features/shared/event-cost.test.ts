import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Peer } from '../../../src/engines/tabs/peer.ts';
import type { SimPage } from '../../../src/testing/simulator/sim-browser.ts';
import { intercept } from '../service/simulated-service.ts';
import { World } from './feed/world.ts';
import { simulateFeed, upTo } from './simulated-feed.ts';

type Source = 'emit()' | 'a topic';

/** A leader and one follower, which listens to `source`. */
async function start(source: Source, engine: 'tabs' | 'mesh' = 'tabs') {
  const feed = simulateFeed({ nodes: 2, engine });
  const { sim } = feed;
  let emitToTopic: (event: unknown) => void;
  feed.onContext.mockImplementation((_, { onTopic }) => {
    onTopic(({ emit }) => {
      emitToTopic = emit;
    });
  });
  await sim.run(5000);

  const leader = feed.leader();
  const follower = sim.ids.find((id) => id !== leader) as string;
  const heard = source === 'emit()' ? (feed.seen.get(follower) as unknown[]) : [];
  if (source === 'a topic') {
    feed.participants.get(follower)?.listen({
      topic: 'a',
      signal: new AbortController().signal,
      onEvent: (event) => heard.push(event),
      onGap: () => heard.push('gap'),
      onError: () => heard.push('error'),
    });
  }
  await sim.run(500);
  heard.length = 0;

  const emit = (event: unknown) => (source === 'emit()' ? feed.context().emit : emitToTopic)(event);
  const page = sim.node(follower).engine.platform as SimPage;
  return { sim, leader, follower, page, heard, emit };
}

describe.each<Source>(['emit()', 'a topic'])('the events of %s', (source) => {
  it.each([
    [20, 1.3],
    [50, 1.3],
    [300, 1.3],
    [1000, 1.3],
    [6000, 2.5],
  ])('H14c: when they are %i ms apart, each costs at most %d packets', async (apartMs, most) => {
    const { sim, leader, follower, heard, emit } = await start(source);
    const sent = [intercept(sim, leader), intercept(sim, follower)];

    for (const event of upTo(64)) {
      emit(event);
      await sim.run(apartMs);
    }

    expect(heard).toEqual(upTo(64));
    expect(sent.flat().length / 64).toBeLessThanOrEqual(most);
  });

  it('H14b, H14c: each of a trickle leaves in the task that emitted it', async () => {
    const { sim, leader, emit } = await start(source);
    const sent = intercept(sim, leader);

    for (const event of upTo(100)) {
      const before = sent.length;
      emit(event);
      // Only microtasks run.
      for (let turn = 0; turn < 50; turn += 1) await null;
      expect(sent.length, `event ${event}`).toBe(before + 1);
      await sim.run(50);
    }
  });

  it('H14c: nothing more is sent once the last one is acknowledged', async () => {
    const { sim, leader, follower, emit } = await start(source);
    emit(1);
    await sim.run(6000);
    const sent = [intercept(sim, leader), intercept(sim, follower)];
    await sim.run(20_000);
    expect(sent.flat()).toEqual([]);
  });

  it.each([
    { printMs: 300, withinMs: 5000 },
    { printMs: 2500, withinMs: 200 },
    { printMs: 12_000, withinMs: 200 },
  ])(
    'H14d: the last one, lost in a print() of $printMs ms, arrives within $withinMs ms',
    async ({ printMs, withinMs }) => {
      const { sim, page, heard, emit } = await start(source);
      page.print();
      emit(1);
      await sim.run(printMs);
      page.resume(() => undefined);
      expect(heard).toEqual([]);

      await sim.run(withinMs);

      expect(heard).toEqual([1]);
    },
  );

  it.each([50, 6000])(
    'H14d: a throttled leader repeats one within 5 s that followed the last after %i ms',
    async (apartMs) => {
      const { sim, leader, page, heard, emit } = await start(source);
      sim.throttle(leader, 60_000, { hasTimerWorker: true });
      emit(1);
      await sim.run(apartMs);
      page.print();
      emit(2);
      await sim.run(300);
      page.resume(() => undefined);

      await sim.run(5000);

      expect(heard).toEqual([1, 2]);
    },
  );

  it('H14d: one that is lost in a short print() arrives before the next', async () => {
    const { sim, page, heard, emit } = await start(source);
    page.print();
    emit(1);
    await sim.run(300);
    page.resume(() => undefined);

    emit(2);
    await sim.run(100);

    expect(heard).toEqual([1, 2]);
  });

  it('H14d: a leader that leaves first repeats one that was lost', async () => {
    const { sim, leader, page, heard, emit } = await start(source);
    page.print();
    emit(1);
    await sim.run(300);
    page.resume(() => undefined);

    void sim.leave(leader);
    await sim.run(500);

    expect(heard).toEqual([1, 'gap']);
  });

  it('H14d: a loss is reported if the leader crashes before it is repaired', async () => {
    const { sim, leader, page, heard, emit } = await start(source);
    page.print();
    emit(1);
    await sim.run(300);
    page.resume(() => undefined);

    sim.crash(leader);
    await sim.run(500);

    expect(heard).toEqual(['gap']);
  });

  it('H14d: between devices, a lost one is repeated promptly', async () => {
    const { sim, leader, heard, emit } = await start(source, 'mesh');
    const sent = intercept(sim, leader, (packet) => (sent.length === 1 ? null : packet));

    emit(1);
    await sim.run(500);

    expect(heard).toEqual([1]);
  });
});

it('H14c: an event of a feed costs at most 1.3 packets per follower', async () => {
  const world = new World('numeric', { tabs: 3 });
  const { sim, server } = world;
  server.set({ latenciesMs: [20] });
  await sim.run(5000);
  const sent = sim.ids.map((id) => intercept(sim, id));

  for (const _ of upTo(64)) {
    server.post();
    await sim.run(300);
  }

  world.expectParity();
  expect(sent.flat().length / 64 / 2).toSatisfy((cost: number) => cost >= 1 && cost <= 1.3);
});

it('H14d, L8: an event that a tab cannot deserialize is soon reported as a gap', async () => {
  const { sim, heard, emit } = await start('emit()');
  // Chromium delivers such a message as `null`.
  const postMessage = Peer.prototype.post;
  const post = vi.spyOn(Peer.prototype, 'post');
  onTestFinished(() => post.mockRestore());
  post.mockImplementation(function (this: Peer, message) {
    return postMessage.call(this, JSON.stringify(message).includes('alien') ? null : message);
  });

  emit('alien');
  await sim.run(1000);

  expect(heard).toEqual(['gap']);
});

it('H14c, H15: large events count toward the backlog of a hung tab from the first', async () => {
  const { sim, follower, heard, emit } = await start('emit()');
  const event = 'x'.repeat(8 * 1024 * 1024);
  sim.pause(follower);
  for (const _ of upTo(16)) {
    emit(event);
    await sim.run(50);
  }

  sim.resume(follower);
  await sim.run(500);

  expect(heard.map((each) => each === event || each)).toEqual([...Array(5).fill(true), 'gap']);
});
