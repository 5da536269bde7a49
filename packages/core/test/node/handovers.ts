import { expect } from 'vitest';
import { type SimulateOptions, type Simulation, simulate } from '../../src/testing/index.ts';

export const leaderOf = (sim: Simulation) =>
  sim.running.find((id) => sim.node(id).leadership.isSelf);

/** Starts two nodes by default, of which `n1` leads. */
export async function start(options: Partial<SimulateOptions>): Promise<Simulation> {
  const sim = simulate({ seed: 1, nodes: 2, jitter: false, ...options });
  await sim.run(5000);
  expect(leaderOf(sim)).toBe('n1');
  return sim;
}

/** Counts the terms that start, on any node, during the next `ms`. */
export async function termsWithin(sim: Simulation, ms: number): Promise<number> {
  let count = 0;
  for (const id of sim.ids) {
    sim.node(id).leadership.addEventListener('change', ({ leader }) => {
      if (leader?.id === id) count += 1;
    });
  }
  await sim.run(ms);
  return count;
}
