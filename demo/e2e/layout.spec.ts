import type { Page } from '@playwright/test';
import { expect, test } from './database-tab.ts';
import { expectToFitPhone } from './layout.ts';

const LONG = 'W'.repeat(60);

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

async function submit(page: Page, label: string, text: string): Promise<void> {
  await page.getByLabel(label).fill(text);
  await page.keyboard.press('Enter');
}

/** Brings each page into its most crowded state. */
const PAGES: Record<string, (page: Page) => Promise<unknown>> = {
  'index.html': async (page) => {
    await (await page.context().newPage()).goto(page.url());
    await expect(page.locator('#other-members li')).toHaveCount(3);
    await expect(page.locator('#headline')).toContainText('leads');
    for (const row of await page.locator('#other-members li').all()) {
      await page.setViewportSize({ width: 320, height: 640 });
      expect(await row.evaluate((li) => li.scrollWidth - li.clientWidth)).toBe(0);
    }

    const shift = await page.locator('#faults').evaluate((faults: HTMLElement) => {
      const before = faults.offsetTop;
      document.querySelector('#headline')?.append(' A longer sentence.'.repeat(5));
      return faults.offsetTop - before;
    });
    expect(shift).toBe(0);

    await page.setViewportSize({ width: 1280, height: 720 });
    const listing = page.locator('pre');
    await expect.poll(() => listing.evaluate((pre) => pre.scrollWidth - pre.clientWidth)).toBe(0);
  },
  'election.html': (page) => expect(page.locator('#headline')).toContainText('is the leader'),
  'picture.html?peers=1&picture=small&tile=128&iterations=20': async (page) => {
    await expect(page.locator('#share')).toHaveText('complete');
    await page.setViewportSize({ width: 320, height: 640 });
    expect((await page.locator('#progress').boundingBox())?.width).toBeGreaterThan(100);
  },
  'board.html': async (page) => {
    await page.getByLabel('Your name').fill(LONG);
    await page.locator('.react-flow__node', { hasText: 'Pitch' }).dblclick();
    await submit(page, 'Title', LONG);
  },
  'poker.html': async (page) => {
    await expect(page.getByLabel('Your name')).toBeVisible();
    await expectToFitPhone(page);
    await submit(page, 'Your name', LONG);
    await submit(page, 'New story', LONG + LONG);
    await click(page, `Move to the top: ${LONG + LONG}`);
    await click(page, 'Start voting');
    await page.getByRole('alert').evaluate((alert, text) => alert.append(text), LONG + LONG);
  },
  'editor.html': async (page) => {
    await expect(page.locator('#headline')).toContainText('holds the socket');
    await click(page, 'Go offline');
    await page.locator('iframe').first().contentFrame().getByRole('textbox').press('x');
    await page.getByRole('button', { name: 'Close Picnic' }).last().click();
    await expect(page.locator('#headline')).toContainText('not uploaded');
  },
  'database.html': async (page) => {
    await click(page, 'Add a row');
    await page.setViewportSize({ width: 320, height: 640 });
    const item = page.getByRole('textbox', { name: 'Item' });
    expect((await item.boundingBox())?.width).toBeGreaterThan(200);
  },
};

for (const [path, crowd] of Object.entries(PAGES)) {
  const name = path.replace(/\?.*/, '');
  test(`${name} fits 320 px, also with large text`, async ({ context, demo, room }) => {
    const page = await context.newPage();
    await page.setViewportSize({ width: 1100, height: 800 });
    await page.goto(`http://localhost:${demo.port}/${path}#${room}`);
    await crowd(page);
    await expectToFitPhone(page);
  });
}
