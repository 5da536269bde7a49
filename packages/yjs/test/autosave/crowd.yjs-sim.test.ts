import { expect, test } from 'vitest';
import { Office } from './office.ts';

test('Y52: a busy server recovers from a stall, although thirty pages could save', async () => {
  const office = await Office.start({ nodes: 30 });
  const [, author] = await office.openAll(...office.sim.ids);
  await office.sim.run(10_000);
  const countRequestsIn = async (ms: number) => {
    office.requests.length = 0;
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 500) {
      author?.type('x');
      await office.sim.run(500);
    }
    return office.requests.length;
  };

  office.lock.eachMs = 300;
  office.lock.until = office.sim.now + 5000;
  expect(await countRequestsIn(40_000)).toBeGreaterThan(40);
  expect(await countRequestsIn(20_000)).toBeLessThanOrEqual(20);
});
