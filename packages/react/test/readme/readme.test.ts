// @vitest-environment jsdom
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shared } from '@doyen/core/shared';
import { fakeTabs } from '@doyen/core/testing';
import { configure, fireEvent, render, screen } from '@testing-library/react';
import { createElement } from 'react';
import { expect, onTestFinished, test, vi } from 'vitest';
import preview from './preview.ts';
import { Price, price } from './price.tsx';
import './likes-test.tsx';
import './price-test.tsx';

configure({ asyncUtilTimeout: 10_000 });

const read = (path: string) => readFileSync(join(import.meta.dirname, path), 'utf8');

test('the README shows price.tsx verbatim', () => {
  expect(read('../../README.md')).toContain(read('price.tsx'));
});

test('price.tsx shows why a purchase failed, until the next one', async () => {
  const tabs = fakeTabs();
  onTestFinished(tabs.close);
  const buy = vi.fn().mockRejectedValueOnce(new Error('Sold out'));
  tabs.stub(price, () => ({ buy }));
  render(createElement(Price));
  fireEvent.click(screen.getByRole('button'));
  const notice = await screen.findByText('Sold out');
  fireEvent.click(screen.getByRole('button'));
  expect(notice.textContent).toBe('');
});

test("preview.ts keeps a story's data when a control changes, but not for the next story", async () => {
  const { api } = shared(
    'clicks',
    () => {
      let clicks = 0;
      return { click: () => ++clicks };
    },
    { keyed: false },
  );

  // Storybook runs the hook before each render, and all cleanups when it leaves the story.
  const cleanups = [preview.beforeEach()];
  await api.click();
  cleanups.push(preview.beforeEach());
  expect(await api.click()).toBe(2);

  for (const cleanup of cleanups.reverse()) await cleanup();
  onTestFinished(preview.beforeEach());
  expect(await api.click()).toBe(1);
});
