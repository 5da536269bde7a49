import { expect, it, vi } from 'vitest';
import { pause } from '../../../../src/base/promise.ts';
import { DEFINITION, simulateFeed } from '../simulated-feed.ts';

it('B11, H20: a pause of its own page does not time out a topic that is being joined', async () => {
  const { sim, onContext, participants } = simulateFeed({ nodes: 1 });
  const signals: AbortSignal[] = [];
  onContext.mockImplementation(({ engine: { platform } }, { onTopic }) => {
    onTopic(async ({ signal }) => {
      signals.push(signal);
      // The second step starts only after the pause, so a plain timer would fire ahead of it.
      await pause(platform, 400);
      await pause(platform, 50);
    });
  });
  await sim.run(3000);

  const [onGap, onError] = [vi.fn(), vi.fn()];
  const { signal } = new AbortController();
  participants.get('n1')?.listen({ topic: 'a', signal, onEvent: vi.fn(), onGap, onError });
  await sim.run(100);
  expect(signals).toHaveLength(1);

  sim.pause('n1');
  await sim.run(2 * DEFINITION.openTimeoutMs);
  sim.resume('n1');
  await sim.run(1000);

  expect(onError).not.toHaveBeenCalled();
  expect(onGap).toHaveBeenCalledOnce();
  expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
});
