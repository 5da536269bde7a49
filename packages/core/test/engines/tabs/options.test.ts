import { expect, it, vi } from 'vitest';
import {
  browserKey,
  type JoinTabsOptions,
  join as joinTabs,
  tabKey,
} from '../../../src/engines/tabs/index.ts';
import { join } from '../../../src/index.ts';
import { type BroadcastChannelOptions, broadcastChannel } from '../../../src/transport/index.ts';

function problemOf(options: unknown): string {
  try {
    broadcastChannel(options as BroadcastChannelOptions);
    return 'none';
  } catch (error) {
    return String(error);
  }
}

it('errors name the invalid option', () => {
  expect(problemOf(undefined)).toBe('none');
  expect(problemOf({ name: 'my-app.v2', maxLinks: 3, locks: null })).toBe('none');
  expect(problemOf(null)).toBe(
    'TypeError: broadcastChannel(): options must be an object, got null',
  );
  expect(problemOf({ nam: 'x' })).toBe(
    'TypeError: broadcastChannel(): unknown option "nam". Valid options: name, secret, maxLinks, BroadcastChannel, locks.',
  );
  expect(problemOf({ name: 7 })).toMatch(
    /^TypeError: broadcastChannel\(\): name must be 1 to 64 letters.*, got 7$/,
  );
  for (const name of ['', '-x', 'a/b', 'x'.repeat(65)]) {
    expect(problemOf({ name })).toMatch(/^RangeError: broadcastChannel\(\): name must be/);
  }
  for (const maxLinks of [0, 1.5, Number.NaN]) {
    expect(problemOf({ maxLinks })).toMatch(
      /^RangeError: broadcastChannel\(\): maxLinks must be an integer, 1 or more/,
    );
  }
  expect(problemOf({ BroadcastChannel: {} })).toMatch(
    /^TypeError: broadcastChannel\(\): BroadcastChannel must be/,
  );
  expect(problemOf({ locks: {} })).toMatch(
    /^TypeError: broadcastChannel\(\): locks must be null or an object/,
  );
});

it('join() names invalid options before checking for browser support', async () => {
  const problem = (options: object) =>
    joinTabs({ cluster: 'c', ...options } as JoinTabsOptions).catch(String);
  expect(await problem({ cluster: '' })).toMatch(/^RangeError: join\(\): cluster must be/);
  expect(await problem({ clusters: 'c' })).toBe(
    'TypeError: join(): unknown option "clusters". Valid options: cluster, id, meta, candidate, hangTimeoutMs, preferVisible, minEpoch, signal, debug.',
  );
  for (const preferVisible of [null, 0, false]) {
    expect(await problem({ preferVisible })).toMatch(
      /^TypeError: join\(\): preferVisible must be an object/,
    );
  }
  expect(await problem({ preferVisible: {} })).toMatch(
    /^TypeError: join\(\): preferVisible.afterMs must be/,
  );
});

it('B6: join() rejects as unsupported without BroadcastChannel', async () => {
  vi.stubGlobal('BroadcastChannel', undefined);
  try {
    const joining = join({ cluster: 'c', transport: broadcastChannel() });
    await expect(joining).rejects.toMatchObject({ name: 'DoyenError', code: 'unsupported' });
  } finally {
    vi.unstubAllGlobals();
  }
});

it('B4, B6: tabKey() rejects as unsupported without Web Locks', async () => {
  vi.stubGlobal('navigator', {});
  try {
    await expect(tabKey()).rejects.toMatchObject({ name: 'DoyenError', code: 'unsupported' });
    // A second call retries and fails the same way.
    await expect(tabKey()).rejects.toMatchObject({ code: 'unsupported' });
  } finally {
    vi.unstubAllGlobals();
  }
});

it.each([
  ['a new tab key', null],
  ['a stored tab key that no page holds', 'a'.repeat(21)],
])('B4: %s waits for a busy browser to grant its lock', async (name, stored) => {
  vi.useFakeTimers();
  const request = async (_: string, { signal }: LockOptions, take: () => unknown) => {
    await new Promise((resolve) => setTimeout(resolve, 5_000));
    signal?.throwIfAborted();
    return take();
  };
  vi.stubGlobal('navigator', { locks: { request, query: async () => ({ held: [] }) } });
  vi.stubGlobal('sessionStorage', { getItem: () => stored, setItem: () => undefined });
  vi.stubGlobal('addEventListener', () => undefined);
  try {
    const [key] = await Promise.all([tabKey(name), vi.advanceTimersByTimeAsync(10_000)]);
    expect(key).toMatch(stored ?? /^[0-9a-z]{21}$/);
  } finally {
    vi.unstubAllGlobals();
    vi.useRealTimers();
  }
});

it('B4: a browser key fails with an error code when storage is unavailable', async () => {
  await expect(browserKey()).rejects.toMatchObject({ name: 'DoyenError', code: 'unsupported' });
  const open = () => {
    throw new DOMException('Connection lost', 'UnknownError');
  };
  vi.stubGlobal('indexedDB', { open });
  try {
    await expect(browserKey()).rejects.toMatchObject({ cause: { name: 'UnknownError' } });
  } finally {
    vi.unstubAllGlobals();
  }
});
