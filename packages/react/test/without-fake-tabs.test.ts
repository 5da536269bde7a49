// @vitest-environment jsdom
import { shared, sharedFeed } from '@doyen/core/shared';
import { fakeTabs } from '@doyen/core/testing';
import { useListen } from '@doyen/react';
import { renderHook } from '@testing-library/react';
import { expect, test, vi } from 'vitest';

test('H1a: listening in jsdom warns once, unless fakeTabs() is active', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  const orders = sharedFeed('orders', () => undefined, { keyed: false });
  const mount = () => renderHook(() => useListen(orders, vi.fn())).unmount();

  const tabs = fakeTabs();
  mount();
  await tabs.close();
  expect(warn).not.toHaveBeenCalled();

  mount();
  shared('chat', () => undefined, { keyed: false }).listen(vi.fn());
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/listen\(\).+fakeTabs\(\)/)]]);
});
