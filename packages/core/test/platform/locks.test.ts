import { expect, it, vi } from 'vitest';
import { type Locks, whenFree } from '../../src/platform/locks.ts';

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
