// A leader of a later release adds types and fields to the items of topics and feeds.
import { expect, it } from 'vitest';
import { SERVICE_CHANNEL } from '../../../src/node/channel.ts';
import type { Simulation } from '../../../src/testing/simulator/simulate.ts';
import type { SentPacket } from '../service/simulated-service.ts';
import type { Page } from './feed/page.ts';
import { World } from './feed/world.ts';
import { simulateFeed } from './simulated-feed.ts';

/** Adds a field to each item that a tab streams, and an unknown item to the end of each batch. */
function upgrade(sim: Simulation, id: string): void {
  const { engine } = sim.node(id);
  const send = engine.send.bind(engine);
  const growBatch = ([items]: [object[]]) => [
    [...items.map((item) => ({ ...item, addedLater: 1 })), { type: 'addedLater' }],
  ];

  engine.send = (outgoing) => {
    if (outgoing.channel !== SERVICE_CHANNEL) return send(outgoing);
    const packet = outgoing.data as SentPacket;
    const messages = packet.messages.map((message) =>
      message.type === 'items'
        ? { ...message, payload: (message.payload as [object[]][]).map(growBatch) }
        : message,
    );
    return send({ ...outgoing, data: { ...packet, messages } });
  };
}

it("L8a: a topic's listener does not take an unknown item for a gap", async () => {
  const { sim, participants, onContext, leader } = simulateFeed();
  onContext.mockImplementation(({ engine }, { onTopic }) =>
    onTopic(({ emit }) => void engine.platform.alarm(() => emit('hello'), 500)),
  );
  await sim.run(2000);
  upgrade(sim, leader());

  const heard: unknown[] = [];
  const listening = new AbortController();
  participants.get(sim.ids.find((id) => id !== leader()) as string)?.listen({
    topic: 'a',
    signal: listening.signal,
    onEvent: (event) => heard.push(event),
    onGap: () => heard.push('gap'),
    onError: (error) => heard.push(error),
  });
  await sim.run(2000);
  listening.abort();
  expect(heard).toEqual(['gap', 'hello']);
});

it("L8a: an unknown item does not move a feed's cursor, so a failover loses nothing", async () => {
  const world = new World('opaque');
  await world.traffic(2000);
  const leader = world.leader as Page;
  upgrade(world.sim, leader.id);
  await world.traffic(1000);

  world.sim.pause(leader.id);
  await world.traffic(5000);
  world.wake();
  await world.expectRecovery();
  expect(new Set(world.listeners.map(({ snapshots }) => snapshots))).toEqual(new Set([1]));
});
