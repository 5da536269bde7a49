import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { browserKey, join } from '../../../src/engines/tabs/index.ts';
import { shared } from '../../../src/features/shared/index.ts';
import { registry } from '../../../src/features/shared/registry.ts';
import { forgetSentinel } from '../../../src/features/shared/sentinel.ts';

function deny(): never {
  throw new DOMException('The operation is insecure.', 'SecurityError');
}

// A cross-site frame in Firefox, with all third-party cookies blocked.
beforeEach(() => {
  vi.stubGlobal('indexedDB', { open: deny });
  vi.stubGlobal('navigator', { locks: { query: async () => deny(), request: async () => deny() } });
  vi.stubGlobal('BroadcastChannel', deny);
  return () => void vi.unstubAllGlobals();
});

it('B9c: a frame without storage runs its own jobs', async () => {
  const node = await join({ cluster: await browserKey() });
  onTestFinished(() => node.leave());
  await new Promise((resolve) => void node.leadership.lead(resolve));
  expect(node.leadership.isSelf).toBe(true);
});

it('B9c: a frame without storage runs its own shared()', async () => {
  const { api } = shared('frame', () => ({ ping: () => 'pong' }), { keyed: false });
  onTestFinished(() => {
    registry.get('frame')?.resource('').reset();
    forgetSentinel();
  });
  expect(await api.ping()).toBe('pong');
});

it('B4b: a page keeps its own key, however the browser denies storage', async () => {
  const key = await browserKey();
  const open = () => {
    throw new DOMException('The user denied permission to access the database.', 'UnknownError');
  };
  vi.stubGlobal('indexedDB', { open });
  expect(await browserKey()).toBe(key);
});
