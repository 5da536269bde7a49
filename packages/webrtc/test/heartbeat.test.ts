import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Heartbeat } from '../src/heartbeat.ts';

const started: Heartbeat[] = [];

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  for (const heartbeat of started.splice(0)) heartbeat.stop();
  vi.useRealTimers();
});

/** Starts a heartbeat whose events are logged with the time since its last frame. */
function start() {
  const log: string[] = [];
  const note = (name: string) => () =>
    log.push(`${name} ${performance.now() - heartbeat.receivedAtMs}`);
  const heartbeat: Heartbeat = new Heartbeat({ idle: note('idle'), stalled: note('stalled') });
  started.push(heartbeat);
  heartbeat.received();
  return { heartbeat, log };
}

it('W10: links share a timer, and each stalls 2.5 s after its own last frame', () => {
  const links = [start(), start(), start()];
  for (let silence = 0; silence < 2; silence++) {
    for (const { heartbeat } of links) {
      vi.advanceTimersByTime(300);
      heartbeat.received();
    }
    expect(vi.getTimerCount()).toBe(1);
    vi.advanceTimersByTime(10_000);
    for (const { log } of links) expect(log.splice(0)).toEqual(['idle 1500', 'stalled 2500']);
  }
});

it('W10: a stopped heartbeat leaves the others running, and the last one leaves no timer', () => {
  const [first, second] = [start(), start()];
  first.heartbeat.stop();
  vi.advanceTimersByTime(2000);
  second.heartbeat.stop();
  expect([first.log, second.log, vi.getTimerCount()]).toEqual([[], ['idle 1500'], 0]);
});
