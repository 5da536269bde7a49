// @vitest-environment jsdom
import { fakeTabs } from '@doyen/core/testing';
import { cleanup, render, screen } from '@testing-library/react';
import { afterEach, onTestFinished, test, vi } from 'vitest';
import { Price, price } from './price.tsx';

afterEach(cleanup);

test('takes over when the leading tab crashes', async () => {
  const tabs = fakeTabs();
  onTestFinished(tabs.close);
  let quote = 10;
  tabs.stub(price, ({ publish }) => {
    publish(quote);
    return { buy: vi.fn() };
  });

  const other = tabs.open();
  await other.use(price); // the first tab to use it leads
  render(<Price />);
  await screen.findByText('Buy at 10');

  quote = 20;
  other.crash(); // this tab runs the factory now
  await screen.findByText('Buy at 20');
});
