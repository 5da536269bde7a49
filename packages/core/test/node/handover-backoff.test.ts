import { expect, it } from 'vitest';
import { leaderOf, start } from './handovers.ts';

it('A3: unrelated events do not restart the wait before the next handover', async () => {
  const sim = await start({});
  const node = sim.node('n1');
  node.features.add({ propose: () => ({ reason: 'work-stuck', targets: node.members }) });
  await sim.run(1000);
  await Promise.all([sim.node('n2').leadership.transfer('n1'), sim.run(500)]);

  const leaders = [];
  for (let second = 1; second <= 5; second++) {
    sim.node('n2').setMeta({ second });
    await sim.run(1000);
    leaders.push(leaderOf(sim));
  }

  expect(leaders).toEqual(['n1', 'n1', 'n1', 'n1', 'n2']);
});
