import { describe, expect, it } from 'vitest';
import { outcomeOf, termOf } from '../../../../test-support/simulated-cluster.ts';
import { simulate } from '../../src/testing/index.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

describe.each(['tabs', 'mesh'] as const)('sleep() (%s)', (engine) => {
  /** Returns how long a sleep takes by the timers, which do not see the wall clock's jumps. */
  async function sleepThrough(ms: number, ...jumpsMs: number[]): Promise<number> {
    const sim = simulate({ seed: 1, engine, nodes: 1 });
    const slept = outcomeOf((await termOf(sim, 'n1')).sleep(ms));
    const startedAt = sim.now;
    for (const jumpMs of jumpsMs) {
      await sim.run(11_000);
      sim.clock('n1', { jumpMs });
    }
    await sim.runUntil(() => slept.value === 'done', { withinMs: 2 * MINUTE });
    return sim.now - startedAt;
  }

  it('J5a: counts the time that the computer slept', async () => {
    expect(await sleepThrough(HOUR, 8 * HOUR)).toBeLessThanOrEqual(16_000);
    expect(await sleepThrough(HOUR, 59 * MINUTE)).toBe(MINUTE);
  });

  it('J5a: is not lengthened by a clock that is set back', async () => {
    expect(await sleepThrough(MINUTE, -HOUR)).toBe(MINUTE);
    expect(await sleepThrough(HOUR, -8 * HOUR, 59 * MINUTE)).toBe(MINUTE);
  });

  it('J5: outlasts the longest timer', async () => {
    const ms = 30 * 24 * HOUR;
    expect(await sleepThrough(ms, ms - MINUTE)).toBe(MINUTE);
  });
});
