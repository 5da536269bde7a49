import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { stream } from '../simple-peer/shims.ts';

/** Completes each write immediately, or when the test says so, as simple-peer does. */
class Channel extends stream.Duplex {
  isFull = false;
  drain: () => void = () => undefined;

  protected _write(_chunk: Uint8Array, _encoding: 'buffer', done: () => void): void {
    if (this.isFull) this.drain = done;
    else done();
  }
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('W3: a write that is accepted immediately waits one task, which paces the sender', async () => {
  const drained = vi.fn();
  new Channel().write(Uint8Array.of(1), drained);
  await Promise.resolve();
  expect(drained).not.toHaveBeenCalled();
  vi.runAllTimers();
  expect(drained).toHaveBeenCalledOnce();
});

it('W3: a full channel reports its drain without a timer, which a hidden tab would throttle', () => {
  const drained = vi.fn();
  const channel = new Channel();
  channel.isFull = true;
  channel.write(Uint8Array.of(1), drained);
  vi.runAllTimers();
  expect(drained).not.toHaveBeenCalled();
  channel.drain();
  expect(drained).toHaveBeenCalledOnce();
});
