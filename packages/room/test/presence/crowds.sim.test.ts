import { expect, it } from 'vitest';
import { Crowd } from '../../../../test-support/crowd/crowd.ts';
import { repeatIf } from '../../../../test-support/repeats.ts';
import { openPresence } from '../../src/presence/presence.ts';
import { replicated } from '../../src/replicated/index.ts';

const CROWDS = [
  { name: 'mixed phones', options: {}, capacity: Infinity, actionMs: 1000 },
  {
    name: 'slow phones behind NATs',
    options: { maxSlowness: 8, hasStrictNats: true },
    capacity: Infinity,
    actionMs: 2000,
  },
  { name: 'phones on crowded Wi-Fi', options: {}, capacity: 2500, actionMs: 4000 },
];

for (const { name, options, capacity, actionMs } of CROWDS) {
  const limits = { ...repeatIf(name === 'mixed phones'), timeout: 300_000 };
  it(`P3: 30 ${name} arrive, all move, and can still act`, limits, async () => {
    const problems: unknown[] = [];
    let isMoving = true;
    const crowd = new Crowd(options, (node) => {
      const room = replicated(node, 'room', [0], { actions: { add: (list) => list.push(0) } });
      const presence = openPresence(node, { x: 0 }, Promise.resolve(node.id));
      const { platform } = node.engine;
      const move = () => {
        presence.update({ x: isMoving ? platform.now() : -1 });
        if (isMoving) platform.timer(move, 40);
      };
      move();
      node.addEventListener('membersuspect', ({ member }) => problems.push(member.id));
      return { room, presence };
    });
    const everyone = (isMet: (app: (typeof crowd.awake)[number]['app']) => boolean) => () =>
      crowd.awake.filter(({ app }) => isMet(app)).length === 30;
    crowd.open();
    await crowd.run(() => crowd.leaders.length === 1);
    crowd.arrive(29);
    const arrival = await crowd.run(
      everyone(({ room, presence }) => room.isReady && presence.others.length === 29),
      0,
    );
    expect(arrival.ms).toBeLessThan(10_000);
    crowd.network.capacity = capacity;
    await crowd.run(() => true, 5000);
    for (const { app } of crowd.awake)
      app.room.actions.add().catch((error) => problems.push(error));
    const acting = await crowd.run(
      everyone(({ room }) => room.pending === 0),
      0,
    );
    isMoving = false;
    await crowd.run(
      everyone(({ presence }) => presence.others.every(({ value }) => value.x === -1)),
      0,
    );
    expect(problems).toEqual([]);
    expect(acting.ms).toBeLessThan(actionMs);
  });
}
