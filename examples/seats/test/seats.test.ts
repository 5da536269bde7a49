import { createSecret } from '@doyen/room';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { serve } from '../../common/serve.mjs';
import { PATIENTLY, Tabs } from '../../common/tabs.ts';
import * as backend from '../server.ts';

describe('seat booking in the tabs of one browser', () => {
  let site: Awaited<ReturnType<typeof serve>>;
  let tabs: Tabs;

  beforeAll(async () => {
    site = await serve('seats', { port: 0, ...backend });
    tabs = await Tabs.launch(`${site.local[0]}#room=${createSecret()}`);
  });

  afterAll(async () => {
    await tabs.close();
    await site.close();
  });

  async function buy(page: Page, seat: string): Promise<void> {
    await page.click(`#${seat}.free`);
    await page.click(`#${seat}.holding`);
    await page.waitForSelector(`#${seat}.yours`);
  }

  it('keeps purchases and holds when the host is killed, and rejects only a conflict after a split', async () => {
    const [killed, first, second] = await tabs.trio();
    await buy(killed, 'A1');
    await first.click('#B2');
    await second.waitForSelector('#B2.held');
    await second.click('#kill');
    await killed.waitForURL(/killed/);
    await buy(first, 'A2');
    await second.waitForSelector('#A1.sold');

    const [host, guest] = (await first.isVisible('[data-leader=true]'))
      ? [first, second]
      : [second, first];
    await guest.click('#offline');
    // Tabs share their storage, so they diverge only once each has given up on the other.
    await Promise.all([buy(guest, 'D4'), buy(host, 'D5')]);
    for (const page of [guest, host]) await page.getByText('1 in the room').waitFor();
    await Promise.all([buy(guest, 'C3'), buy(host, 'C3')]);
    await buy(guest, 'D3');
    // The side with more calls keeps its state.
    for (const seat of ['C4', 'C5', 'C6']) await buy(host, seat);
    await host.waitForSelector('#B2.free');

    await guest.click('#offline');
    await expect.poll(() => guest.textContent('#notice'), PATIENTLY).toContain('C3 was undone');
    await guest.waitForSelector('#C3.sold');
    await host.waitForSelector('#D3.sold');
    await guest.waitForSelector('#D3.yours');
    expect(await host.getAttribute('#C3', 'class')).toBe('yours');
    expect(await host.textContent('#notice')).toBe('');
    await killed.click('a');
    await expect.poll(() => killed.getAttribute('#A1', 'class'), PATIENTLY).toBe('yours');
  });

  it('keeps the seats after every tab has closed', async () => {
    const [buyer] = await tabs.trio();
    await buy(buyer, 'B6');
    for (const page of buyer.context().pages())
      if (page.url() !== 'about:blank') await page.close();
    const [visitor] = await tabs.trio();
    await visitor.waitForSelector('#B6.sold');
  });
});
