import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type JoinTabsOptions, join } from '../../../src/engines/tabs/index.ts';
import type { DoyenNode } from '../../../src/index.ts';

let node: DoyenNode | undefined;

// Simulate a plain HTTP page with storage blocked.
beforeEach(() => {
  const open = () => {
    throw new DOMException('denied', 'SecurityError');
  };
  vi.stubGlobal('navigator', {});
  vi.stubGlobal('indexedDB', { open });
});

afterEach(async () => {
  await node?.leave();
  vi.unstubAllGlobals();
});

/** Joins and returns the message of the next fault with this code. */
async function faultOf(code: string, options: Partial<JoinTabsOptions> = {}): Promise<string> {
  const joined = await join({ cluster: code, ...options });
  node = joined;
  return new Promise((resolve) => {
    joined.addEventListener('fault', (event) => event.code === code && resolve(event.message));
  });
}

it('B9a: without locks or IndexedDB, a tab still becomes leader and reports a fault', async () => {
  expect(await faultOf('storage-failed')).toMatch(/^epoch 1 was not stored: SecurityError/);
  await node?.leadership.waitForLeader();
  expect(node?.leadership.isSelf).toBe(true);
});

it('B9: an invalid minEpoch is also rejected without locks', async () => {
  const minEpoch = async () => '7' as unknown as number;
  expect(await faultOf('callback-failed', { minEpoch })).toMatch(
    /must return a non-negative integer, got "7"/,
  );
});
