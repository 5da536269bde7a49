import { expect, test } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';
import { seededRandom } from '../../src/replicated/value/random.ts';
import { drive, simulateMode } from './room.ts';

test('R9c: a call and its timer draw the same numbers in the preview, on the host and in a replay', async () => {
  const sim = simulateMode('devices');
  const open = (id: string) =>
    replicated(sim.node(id), 'dice', {} as Record<string, number[]>, {
      actions: {
        roll(draft, key: string, { random, after }) {
          draft[key] = [random(), random()];
          if (key === 'call') after(100, 'roll', 'timer');
        },
      },
    });
  const [host, guest, loner] = [open('n1'), open('n2'), open('n3')];
  await sim.run(10_000);
  sim.net.partition([['n1', 'n2'], ['n3']]);
  await sim.run(20_000);
  const rolls = [loner.actions.roll('call'), guest.actions.roll('a'), guest.actions.roll('b')];
  const previews = { ...loner.preview, ...guest.preview };
  await drive(sim, Promise.all(rolls));
  await sim.run(1000);
  const { timer } = loner.value;
  sim.net.heal();
  await sim.run(30_000);
  expect(host.value).toEqual({ ...previews, timer });
  expect(new Set(Object.values(host.value).flat()).size).toBe(8);
});

test.each([
  ['consecutive calls', (id: number) => seededRandom(`page/${id}`)()],
  ['one call', seededRandom('page/1')],
])('R9c: pairs of dice from %s are uniform', (_, draw) => {
  const counts = new Map<string, number>();
  for (let id = 0; id < 36_000; id += 2) {
    const pair = [draw(id), draw(id + 1)].map((number) => Math.floor(number * 6)).join();
    counts.set(pair, (counts.get(pair) ?? 0) + 1);
  }
  expect(counts.size).toBe(36);
  const chiSquared = [...counts.values()].reduce((sum, count) => sum + (count - 500) ** 2 / 500, 0);
  expect(chiSquared).toBeLessThan(66.6); // p = 0.001 with 35 degrees of freedom
});
