import { describe, expect, it } from 'vitest';
import { type SharedContext, shared } from '../../../src/features/shared/index.ts';
import { fakeTabsAndTime } from './fake-time.ts';

/** A connection that takes a second to open. Another tab leads. */
async function setUp() {
  const time = fakeTabsAndTime();
  const server = { isDown: false };
  const runs: SharedContext[] = [];
  const log: string[] = [];
  const feed = shared(
    crypto.randomUUID(),
    async (context: SharedContext) => {
      runs.push(context);
      await context.sleep(1000);
      if (server.isDown) return context.fail(new Error('Refused'));
      log.push('up');
    },
    { keyed: false },
  );
  const page = time.tabs.open();
  const using = page.use(feed);
  await time.pass(500);
  feed.listen(() => undefined, { onGap: () => log.push('gap') });
  await time.finish(using);
  await time.pass(100);
  const first = runs[0] as SharedContext;
  const breaks = {
    drops: () => first.fail(new Error('Dropped')),
    closes: () => page.close(),
    crashes: () => page.crash(),
  };
  return { ...time, server, runs, first, log, feed, breaks };
}

describe('a reconnect', () => {
  it.each(['drops', 'closes', 'crashes'] as const)(
    'H18: after the leader %s, calls onGap once, when the outage is over',
    async (fault) => {
      const { server, log, breaks, pass } = await setUp();
      server.isDown = true;
      breaks[fault]();
      await pass(20_000);
      server.isDown = false;
      await pass(20_000);
      expect(log).toEqual(['up', 'up', 'gap']);
    },
  );
});

describe('watchdog()', () => {
  it('H19: fails a run only after it has been silent for the whole duration', async () => {
    const { first, feed, pass } = await setUp();
    const alive = first.watchdog(5000);
    for (let round = 0; round < 4; round++) {
      alive();
      await pass(4800);
    }
    expect(first.signal.aborted).toBe(false);
    await pass(400);
    expect(feed.getSnapshot()).toMatchObject({
      status: 'connecting',
      error: { cause: { message: expect.stringContaining('silent for 5 s') } },
    });
  });

  it('H19: ends with its run', async () => {
    const { first, runs, breaks, pass } = await setUp();
    const alive = first.watchdog(5000);
    breaks.drops();
    alive();
    first.watchdog(5000);
    await pass(20_000);
    expect(runs.map(({ signal }) => signal.aborted)).toEqual([true, false]);
  });

  it('rejects a duration that is not positive', async () => {
    const { first } = await setUp();
    for (const ms of [0, -1, NaN, '5', undefined])
      expect(() => first.watchdog(ms as number)).toThrow(
        'watchdog(): ms must be a positive number',
      );
  });
});
