import { expect, it, onTestFinished, vi } from 'vitest';
import { forgetSentinel, SENTINEL, watchStorage } from '../../../src/features/shared/sentinel.ts';

it('B8: cleared site data is noticed even if IndexedDB failed for the first minute', () => {
  vi.useFakeTimers();
  onTestFinished(() => {
    forgetSentinel();
    vi.useRealTimers();
    vi.unstubAllGlobals();
  });
  const requests: { onsuccess?: () => void }[] = [];
  const database = { objectStoreNames: ['before'], close: vi.fn(), onclose: () => undefined };
  const open = vi.fn((): object => {
    throw new DOMException('The storage process is restarting', 'UnknownError');
  });
  vi.stubGlobal('indexedDB', { open });
  const onCleared = vi.fn();
  watchStorage(onCleared);
  vi.advanceTimersByTime(60_000);

  open.mockImplementation(() => {
    const request = { result: database };
    requests.push(request as never);
    return request;
  });
  vi.advanceTimersByTime(60_000);
  requests.pop()?.onsuccess?.();
  expect(onCleared).not.toHaveBeenCalled();
  database.objectStoreNames = ['after'];
  database.onclose();
  requests.pop()?.onsuccess?.();
  expect(onCleared).toHaveBeenCalledOnce();
});

it('B8c: a new database is announced even if its creator is terminated before it opens', () => {
  onTestFinished(() => {
    forgetSentinel();
    vi.unstubAllGlobals();
  });
  const posted: unknown[] = [];
  vi.stubGlobal(
    'BroadcastChannel',
    class {
      readonly #name: string;
      constructor(name: string) {
        this.#name = name;
      }
      postMessage = (data: unknown) => posted.push([this.#name, data]);
      close = vi.fn();
    },
  );
  const createObjectStore = vi.fn();
  const request = { result: { createObjectStore }, onupgradeneeded: () => undefined };
  vi.stubGlobal('indexedDB', { open: () => request });
  watchStorage(() => undefined);

  request.onupgradeneeded();
  expect(posted).toEqual([[SENTINEL, createObjectStore.mock.lastCall?.[0]]]);
});

it.each([
  { error: 'UnknownError', later: 'before', clearings: [0, 0] },
  { error: 'UnknownError', later: 'after', clearings: [0, 1] },
  { error: 'SecurityError', later: 'before', clearings: [1, 1] },
])(
  'B8d: an outage is a logout only if data is gone or blocked (%j)',
  ({ error, later, clearings }) => {
    vi.useFakeTimers();
    onTestFinished(() => {
      forgetSentinel();
      vi.useRealTimers();
      vi.unstubAllGlobals();
    });
    const database = { objectStoreNames: ['before'], close: vi.fn(), onclose: () => undefined };
    const request = { result: database, onsuccess: () => undefined };
    const open = vi.fn(() => request);
    vi.stubGlobal('indexedDB', { open });
    const onCleared = vi.fn();
    watchStorage(onCleared);
    request.onsuccess();

    open.mockImplementation(() => {
      throw new DOMException('Cannot open', error);
    });
    database.onclose();
    vi.advanceTimersByTime(60_000);
    const duringOutage = onCleared.mock.calls.length;

    database.objectStoreNames = [later];
    request.onsuccess = () => undefined;
    open.mockReturnValue(request);
    vi.advanceTimersByTime(60_000);
    request.onsuccess();
    expect([duringOutage, onCleared.mock.calls.length]).toEqual(clearings);
  },
);
