import { expect, it } from 'vitest';
import { type EngineName, intercept, simulateService, watch } from './simulated-service.ts';

const PAUSE_MS = 300;

/** `n2` reads a stream from `n1`. Its generator runs on demand, so a lost `pull` stalls it. */
async function startReading(engine: EngineName) {
  const { sim, db } = simulateService(engine, ({ sim }) => ({
    ping: () => 'pong',
    async *ticks() {
      for (let tick = 0; ; tick += 1) {
        await sim.sleep(PAUSE_MS);
        yield tick;
      }
    },
  }));
  await sim.run(5000);

  const ticks: number[] = [];
  const read = async () => {
    for await (const tick of db('n2').ticks()) ticks.push(tick);
  };
  void read();
  await sim.runUntil(() => ticks.length === 3);

  /** Loses the first packet with a message of this type, and returns whether that has happened. */
  function loseNext(type: 'pull' | 'call'): () => boolean {
    let isLost = false;
    intercept(sim, 'n2', (packet) => {
      if (isLost || !packet.messages.some((message) => message.type === type)) return packet;
      isLost = true;
      return null;
    });
    return () => isLost;
  }

  return { sim, api: db('n2'), ticks, loseNext };
}

it('L7a: between tabs, an item costs one packet in each direction', async () => {
  const { sim, ticks } = await startReading('tabs');
  await sim.run(PAUSE_MS / 2);
  const sent = [intercept(sim, 'n1'), intercept(sim, 'n2')];

  await sim.runUntil(() => ticks.length === 13);
  await sim.run(PAUSE_MS / 2);

  expect(sent.map((packets) => packets.length)).toEqual([10, 10]);
});

it.each([
  ['tabs', 5000],
  ['mesh', 200],
] as const)('L7a: the %s engine repeats a lost pull within %i ms', async (engine, withinMs) => {
  const { sim, ticks, loseNext } = await startReading(engine);
  await sim.runUntil(loseNext('pull'));
  const next = ticks.length;

  await sim.run(withinMs + PAUSE_MS);

  expect(ticks[next]).toBe(next);
});

it('L7a: a lost call does not wait as long as the lost pull before it', async () => {
  const { sim, api, loseNext } = await startReading('tabs');
  await sim.runUntil(loseNext('pull'));
  const isCallLost = loseNext('call');

  const call = watch(api.ping());
  await sim.run(200);

  expect([isCallLost(), call()]).toEqual([true, 'pong']);
});
