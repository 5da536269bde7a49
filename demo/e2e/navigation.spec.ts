import { existsSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { expect, test } from './tabs.ts';

/** Each page's label in the navigation, its address, and the thing that it shows. */
const PAGES = [
  ['Socket', '', '#stage'],
  ['Election', 'election.html', '.network'],
  ['Picture', 'picture.html?picture=small&tile=128&iterations=20', '#canvas'],
  ['Board', 'board.html', '.react-flow'],
  ['Poker', 'poker.html', '.game'],
  ['Editor', 'editor.html', '.window:first-child iframe'],
  ['Database', 'database.html', '#rows'],
] as const;

const linkTo = (page: Page, name: string) =>
  page.getByRole('navigation').getByRole('link', { name });

for (const [label, address, thing] of PAGES) {
  test(`${label} marks its link, links to a guide, and shows its demo on a phone’s first screen`, async ({
    page,
    demo,
  }) => {
    await page.setViewportSize({ width: 360, height: 640 });
    await page.goto(`http://localhost:${demo.port}/${address}`);
    await expect(page.locator('nav .pages a')).toHaveText(PAGES.map(([name]) => name));
    await expect(page.locator('nav [aria-current=page]')).toHaveText(label);
    const guide = await page.locator('.tagline a').getAttribute('href');
    expect(existsSync(new URL(`../../${guide?.replace(/html$/, 'md')}`, import.meta.url))).toBe(
      true,
    );

    await expect(page.locator(thing)).toBeVisible();
    const box = await page.locator(thing).boundingBox();
    // All of it, or at least 200 pixels.
    expect(box && box.y + Math.min(box.height, 200)).toBeLessThanOrEqual(640);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
    await expect(linkTo(page, 'Docs')).toBeInViewport({ ratio: 1 });
  });
}

test('the navigation stays in place, returns to the same board and room, and leaks neither', async ({
  page,
  demo,
}) => {
  await page.setViewportSize({ width: 1366, height: 768 });
  const room = `http://localhost:${demo.port}/poker.html?player=ada#sprint`;
  await page.goto(room);
  const place = await page.getByRole('navigation').boundingBox();
  await linkTo(page, 'Board').click();
  await page.waitForURL(/board\.html#./);
  const board = page.url();
  for (const [label, address] of PAGES) {
    await linkTo(page, label).click();
    const fresh = `http://localhost:${demo.port}/${address.replace(/\?.*/, '')}`;
    await page.waitForURL({ Board: board, Poker: room }[label as string] ?? fresh);
    expect(await page.getByRole('navigation').boundingBox()).toEqual(place);
  }
});

test('poker tells a visitor what is wrong, even where storage is blocked', async ({
  page,
  demo,
}) => {
  await page.addInitScript(() => {
    Reflect.deleteProperty(globalThis, 'RTCPeerConnection');
    Object.defineProperty(globalThis, 'sessionStorage', {
      get() {
        throw new DOMException('Access is denied.', 'SecurityError');
      },
    });
  });
  await page.goto(`http://localhost:${demo.port}/poker.html#room=abc`);
  await expect(page.getByRole('alert')).toContainText('is for a private room');
  await page.getByRole('link', { name: 'Open the public room' }).click();
  await expect(page.getByRole('alert')).toContainText('WebRTC is turned off or missing');
});
