import { expect, onTestFinished, test, vi } from 'vitest';
import { CONNECTING, HocuspocusSocket } from '../src/upstream/hocuspocus-socket.ts';

test('Y15, Y18c: a new attempt does not join a socket whose handshake hangs', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  class Hanging {
    readonly readyState = CONNECTING;
  }
  const socketFor = (name: string) =>
    HocuspocusSocket.for({ WebSocket: Hanging, url: 'ws://server', user: undefined }, name);
  const first = socketFor('a');
  expect(socketFor('b')).toBe(first);
  vi.advanceTimersByTime(5000);
  const second = socketFor('a');
  expect(second).not.toBe(first);
  expect(socketFor('b')).toBe(second);
});
