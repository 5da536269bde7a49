// The table of leader losses in src/features/service/README.md.
import { describe, expect, it } from 'vitest';
import type { Simulation } from '../../../src/testing/simulator/simulate.ts';
import { ENGINES, intercept, settle, simulateService, watch } from './simulated-service.ts';

const LOSSES = {
  transfer: (sim: Simulation) => void sim.node('n1').leadership.transfer('n2'),
  resign: (sim: Simulation) => void sim.node('n1').leadership.resign(),
  leave: (sim: Simulation) => sim.leave('n1'),
  freeze: (sim: Simulation) => sim.freeze('n1'),
  fence: (sim: Simulation) => sim.node('n1').engine.fenced(5),
  crash: (sim: Simulation) => sim.crash('n1'),
  hang: (sim: Simulation) => sim.pause('n1'),
};
const LOST = 'interrupted';

describe.each(ENGINES)('%s', (engine) => {
  it.each([
    { loss: 'transfer', short: 'finished', crossing: 'moved', isStrike: false },
    { loss: 'resign', short: 'finished', crossing: 'moved', isStrike: false },
    { loss: 'leave', short: LOST, crossing: 'moved', isStrike: false },
    { loss: 'freeze', short: LOST, crossing: 'moved', isStrike: false },
    { loss: 'fence', short: LOST, crossing: 'moved', isStrike: true },
    { loss: 'crash', short: LOST, crossing: LOST, isStrike: true },
    { loss: 'hang', short: LOST, crossing: LOST, isStrike: true },
  ] as const)('L3, L5, L17: the fate of each call after $loss', async ({ loss, ...expected }) => {
    const { sim, db } = simulateService(
      engine,
      ({ term, sim }) => {
        const answer = term.epoch === 1 ? 'finished' : 'moved';
        const run = (ms: number) => sim.sleep(ms).then(() => answer);
        return { run, retried: run };
      },
      // If the caller became the leader, its retry would be local and could not be intercepted.
      { idempotent: ['retried'], nodes: ['n1', 'n2', { id: 'n3', candidate: false }] },
    );
    await sim.run(5000);
    const packets = intercept(sim, 'n3');
    const options = { timeoutMs: 60_000 };
    const short = watch(db('n3').run(4000, options));
    const long = watch(db('n3').run(11_000, options));
    const retried = db('n3').retried(11_000, options);
    // A fresh reply lets the next call leave without a probe.
    await settle(sim, db('n3').run(0));
    LOSSES[loss](sim);
    const crossing = watch(db('n3').run(0, options));
    await sim.run(200);
    const later = watch(db('n3').run(0, options));

    expect(await settle(sim, retried)).toBe('moved');
    expect([long(), later()]).toEqual([LOST, 'moved']);
    const isStrike = packets
      .flatMap(({ messages }) => messages)
      .some((message) => message.type === 'call' && message.isRetry);
    expect({ short: short(), crossing: crossing(), isStrike }).toEqual(expected);
  });
});
