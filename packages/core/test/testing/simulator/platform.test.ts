import { describe, expect, it } from 'vitest';
import { SimClock } from '../../../src/testing/simulator/sim-clock.ts';
import { NetworkHarness } from './network-harness.ts';

describe('SimPlatform', () => {
  it('fires timers after at least their delay, in whole milliseconds', () => {
    const { harness, platform, fired } = watched();
    platform.timer(fired('late'), 10.2);
    platform.timer(fired('soon'), 0);
    harness.run(50);
    expect(fired.log).toEqual(['soon@1', 'late@11']);
  });

  it('does not fire canceled timers, or any timer after stopping', () => {
    const { harness, platform, fired } = watched();
    platform.timer(fired('cancelled'), 5)();
    platform.timer(fired('stopped'), 20);
    harness.run(10);
    platform.stop();
    platform.timer(fired('after'), 1);
    harness.run(50);
    expect(fired.log).toEqual([]);
  });

  it('delivers tasks queued during a pause before overdue timers, each in order', () => {
    const { harness, platform, fired } = watched();
    platform.timer(fired('second'), 30);
    platform.timer(fired('first'), 20);
    platform.pause();
    platform.arrive(fired('message 1'));
    harness.run(100);
    platform.arrive(fired('message 2'));
    expect(fired.log).toEqual([]);
    platform.resume(fired('resumed'));
    harness.run(0);
    expect(fired.log).toEqual([
      'resumed@100',
      'message 1@100',
      'message 2@100',
      'first@100',
      'second@100',
    ]);
  });

  it('keeps queued tasks when paused again immediately', () => {
    const { harness, platform, fired } = watched();
    platform.pause();
    platform.arrive(fired('message'));
    platform.timer(fired('timer'), 5);
    harness.run(10);
    platform.resume(() => undefined);
    platform.pause();
    harness.run(10);
    expect(fired.log).toEqual([]);
    platform.resume(() => undefined);
    harness.run(0);
    expect(fired.log).toEqual(['message@20', 'timer@20']);
  });

  it('M9: aligns throttled timers to the throttle interval without delaying messages', () => {
    const { harness, platform, fired } = watched();
    platform.timer(fired('before'), 1500);
    platform.throttle(1000);
    platform.timer(fired('after'), 100);
    harness.run(500);
    platform.arrive(fired('message'));
    harness.run(2000);
    expect(fired.log).toEqual(['message@500', 'after@1000', 'before@2000']);
    platform.timer(fired('free'), 700);
    platform.throttle(0);
    harness.run(1000);
    expect(fired.log.at(-1)).toBe('free@3200');
  });

  it.each([
    [false, 'alarm@1000'],
    [true, 'alarm@100'],
  ])('B3: throttles alarms unless there is a timer worker (%s)', (hasTimerWorker, expected) => {
    const { harness, platform, fired } = watched();
    platform.throttle(1000, { hasTimerWorker });
    platform.alarm(fired('alarm'), 100);
    platform.timer(fired('timer'), 100);
    harness.run(2000);
    expect(fired.log).toEqual([expected, 'timer@1000']);
  });

  it('applies a clock rate change to the monotonic clock and pending timers', () => {
    const { harness, platform, fired } = watched();
    platform.timer(fired('timer'), 100);
    harness.run(50);
    platform.setClock({ rate: 2 });
    harness.run(100);
    expect(fired.log).toEqual(['timer@75']);
    expect(platform.now()).toBe(250);
  });
});

describe('SimClock', () => {
  it('does not advance before its platform starts', () => {
    const harness = new NetworkHarness();
    const clock = new SimClock(harness.scheduler, 40, 7);
    const first = { now: clock.now(), wall: clock.wallNow() };
    harness.run(40);
    expect({ now: clock.now(), wall: clock.wallNow() }).toEqual(first);
    harness.run(5);
    expect({ now: clock.now(), wall: clock.wallNow() }).toEqual({ now: 12, wall: first.wall + 5 });
  });

  it('jumps affect only the wall clock', () => {
    const harness = new NetworkHarness();
    const clock = new SimClock(harness.scheduler, 0, 0);
    const wall = clock.wallNow();
    clock.jump(-3_600_000);
    expect([clock.now(), clock.wallNow()]).toEqual([0, wall - 3_600_000]);
  });
});

function watched() {
  const harness = new NetworkHarness();
  const log: string[] = [];
  const fired = (name: string) => () => void log.push(`${name}@${harness.scheduler.now}`);
  return { harness, platform: harness.platform(), fired: Object.assign(fired, { log }) };
}
