import { expect, it } from 'vitest';
import { simulate } from '../../../../../src/testing/index.ts';

it('M8: channels work in both directions after the tombstone of a sleeping member is dropped', async () => {
  const sim = simulate({ seed: 1, nodes: ['hub', { id: 'laptop', candidate: false }] });
  const channel = (id: string) => sim.node(id).channel('chat');
  const exchange = (id: string, value: number) => {
    channel('hub').send(id, Uint8Array.of(value));
    channel(id).send('hub', Uint8Array.of(value));
    return sim.run(1000);
  };
  const record = (id: string) => {
    const events: unknown[] = [];
    channel(id).addEventListener('message', ({ data }) => events.push(data[0]));
    channel(id).addEventListener('gap', () => events.push('gap'));
    return events;
  };
  await sim.run(5000);
  const [hub, laptop] = [record('hub'), record('laptop')];
  await exchange('laptop', 1);
  await exchange('laptop', 2);

  sim.freeze('laptop');
  sim.net.cut('hub', 'laptop');
  await sim.run(40_000);
  for (let visit = 0; visit < 1100; visit++) {
    sim.add('visitor', { candidate: false });
    if (visit === 0) sim.net.cut('visitor', 'laptop');
    await sim.run(200);
    sim.leave('visitor');
    await sim.run(200);
  }
  sim.net.heal();
  sim.thaw('laptop');
  await sim.run(60_000);

  await exchange('laptop', 3);
  expect(laptop).toEqual([1, 2, 3]);
  // The hub no longer knows what it received, so it reports a possible loss.
  expect(hub).toEqual([1, 2, 'gap', 3]);

  sim.add('newcomer', { candidate: false });
  await sim.run(5000);
  const newcomer = record('newcomer');
  await exchange('newcomer', 4);
  expect(newcomer).toEqual([4]);
});
