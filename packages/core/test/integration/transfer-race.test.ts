import { expect, it } from 'vitest';
import { simulate } from '../../src/testing/index.ts';

it('L5: a bystander does not elect itself when the claim of a transfer target is delayed', async () => {
  const sim = simulate({ seed: 1, nodes: 3 });
  await sim.run(5000);
  // n2 is next in line, and hears from the old leader before it hears from the new one.
  sim.net.stall('n3', 'n2');
  const transfer = sim.node('n1').leadership.transfer('n3');
  await sim.run(300);
  sim.net.unstall('n3', 'n2');
  await sim.run(3000);
  await transfer;
  for (const id of sim.ids) {
    const { current, epoch } = sim.node(id).leadership;
    expect([current?.id, epoch]).toEqual(['n3', 2]);
  }
});
