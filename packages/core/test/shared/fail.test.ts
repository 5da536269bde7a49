import { expect, it, onTestFinished, vi } from 'vitest';
import { shared } from '../../src/features/shared/index.ts';
import { fakeTabs } from '../../src/testing/index.ts';

it('H6: occasional fail() calls never add up to an error, and are logged by name and key', async () => {
  vi.useFakeTimers();
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  const tabs = fakeTabs();
  onTestFinished(() => {
    vi.useRealTimers();
    warn.mockRestore();
    return tabs.close();
  });
  const error = new Error('The socket closed');
  const chat = shared('chat', ({ fail }) => void setTimeout(fail, 31_000, error), { keyed: true });
  const statuses: string[] = [];
  chat('ada').subscribe(({ status }) => status === statuses.at(-1) || statuses.push(status));
  await vi.advanceTimersByTimeAsync(140_000);
  expect(statuses).toEqual(Array(5).fill(['connecting', 'ready']).flat());
  // The same warning is logged once a minute.
  const warning = ['%s', '[doyen] shared("chat") for key "ada" will reopen after:', error];
  expect(warn.mock.calls).toEqual([warning, warning]);
});
