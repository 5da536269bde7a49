import { expect, it, vi } from 'vitest';
import { hold, type Locks, whenFree } from '../../src/platform/locks.ts';

it('whenFree() reports an exception from its callback as uncaught', () => {
  const tasks: (() => void)[] = [];
  vi.stubGlobal('queueMicrotask', (task: () => void) => tasks.push(task));
  const request = async (_name: string, _options: object, granted: () => unknown) => granted();
  whenFree({ request } as unknown as Locks, 'lock', new AbortController().signal, () => {
    throw new Error('broken');
  });
  vi.unstubAllGlobals();
  expect(tasks).toHaveLength(1);
  expect(tasks[0]).toThrow('broken');
});

it('hold() waits for a grant that a long task has delayed past the deadline', async () => {
  let grant = (): void => undefined;
  const request = (_name: string, { signal }: { signal: AbortSignal }, granted: () => unknown) =>
    new Promise((resolve, reject) => {
      signal.onabort = () => reject(signal.reason);
      grant = () => resolve(granted());
    });
  const holding = hold({ request } as unknown as Locks, 'lock', () => undefined, 40);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  setTimeout(grant);
  await expect(holding).resolves.toBeTypeOf('function');
});
