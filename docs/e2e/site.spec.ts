import { readdirSync } from 'node:fs';
import { expect, type Page, test } from '@playwright/test';
import { expectAccessible } from '../../demo/e2e/accessibility.ts';

const PAGES = [
  './',
  'guide/rooms.html',
  'reference/errors.html',
  'reference/api/',
  'reference/api/core/shared/functions/shared.html',
];

async function open(page: Page, url: string): Promise<void> {
  expect((await page.goto(url))?.status(), url).toBe(200);
  await page.waitForFunction(() => '__vue_app__' in (document.getElementById('app') ?? {}));
}

/** Follows a link through the site's router, which is much cheaper than loading the site again. */
async function navigate(page: Page, url: string): Promise<void> {
  const path = `/docs/${url}`;
  await page.evaluate((href) => {
    const link = Object.assign(document.createElement('a'), { href });
    document.body.append(link);
    link.click();
    link.remove();
  }, path);
  // VitePress names a class of the content after its path.
  const name = path.replace(/\.html$/, '').replaceAll('/', '_');
  await page.locator(`.vp-doc.${name}`).waitFor();
}

for (const url of PAGES) {
  test(`${url} loads without errors and is accessible in both themes`, async ({ page }) => {
    const errors: string[] = [];
    page.on('pageerror', ({ message }) => errors.push(message));
    page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
    await open(page, url);
    await expectAccessible(page);
    await expect(page.locator('html')).toContainClass('dark');
    expect(errors).toEqual([]);
  });
}

test('search leads to the page of a function', async ({ page }) => {
  await open(page, 'reference/LIMITS.html');
  await page.getByRole('button', { name: 'Search' }).click();
  await page.locator('#localsearch-input').fill('joinRoom');
  await page
    .locator('.VPLocalSearchBox a.result[href*="/functions/joinRoom.html"]')
    .first()
    .click();
  await expect(page.locator('h1')).toContainText('joinRoom');
});

test('the API reference opens on tasks, and still lists every entry point', async ({ page }) => {
  await open(page, 'reference/api/');
  const main = page.getByRole('main');
  await expect(main.locator('h2')).toContainText(['Elect a leader', 'Share across tabs', 'a room']);
  const entryPoint = main.getByRole('link', { name: '@doyen/core/fence' });
  await expect(entryPoint).toBeHidden();
  await main.getByText('All entry points').click();
  await expect(entryPoint).toBeVisible();
  await main.getByRole('table').getByRole('link', { name: 'joinRoom()' }).click();
  await expect(page.locator('h1')).toContainText('joinRoom');
});

test('the home page and the editor guide show the board', async ({ page }) => {
  const board = page.getByRole('img', { name: 'A board of cards' });
  for (const url of ['./', 'guide/editor.html']) {
    await open(page, url);
    await expect(page.getByRole('main')).toContainText('npm start');
    await expect(board).not.toHaveJSProperty('naturalWidth', 0);
  }
  await expect(board).toBeInViewport();
});

test('the internals name source files instead of linking to them', async ({ page }) => {
  await open(page, 'internals/PROTOCOL.html');
  await expect(page.locator('main')).toContainText(
    'packages/core/src/features/service/protocol/messages.ts',
  );
  await expect(page.locator('a[href*="packages/"]')).toHaveCount(0);
});

test('on a phone, the menu lists every guide and no page scrolls sideways', async ({ page }) => {
  const guides = readdirSync(new URL('../guide', import.meta.url)).map(
    (file) => `guide/${file.replace(/md$/, 'html')}`,
  );
  const specs = readdirSync(new URL('../internals/spec', import.meta.url)).map(
    (file) => `internals/spec/${file.replace(/md$/, 'html')}`,
  );
  const references = ['reference/LIMITS.html', 'internals/SPEC.html', ...specs];
  await page.setViewportSize({ width: 360, height: 740 });
  await open(page, './');
  for (const url of [...PAGES, ...references, ...guides]) {
    if (url !== './') await navigate(page, url);
    expect.soft(await page.evaluate(() => document.documentElement.scrollWidth), url).toBe(360);
  }
  await page.getByRole('button', { name: 'Menu' }).click();
  await expect(page.locator('.VPSidebar')).toBeInViewport();
  for (const url of guides)
    expect(await page.locator(`.VPSidebar a[href$="${url}"]`).count(), url).toBe(1);
});

test("the sidebar opens only the current page's group, and the others on a click", async ({
  page,
}) => {
  await open(page, 'guide/rooms.html');
  const sidebar = page.locator('.VPSidebar');
  const link = (name: string) => sidebar.getByRole('link', { name, exact: true });
  await expect(link('Invitations')).toBeVisible();
  await expect(link('Failover')).toBeHidden();

  await sidebar.getByText('Elect a leader').click();
  await expect(link('Failover')).toBeVisible();
});

test('the known limits fit a phone without scrolling sideways', async ({ page }) => {
  await page.setViewportSize({ width: 320, height: 640 });
  await open(page, 'reference/known-limits.html');
  const overflowing = await page
    .locator('html, .vp-doc :is(table, ul)')
    .evaluateAll((all) => all.filter((each) => each.scrollWidth > each.clientWidth).length);
  expect(overflowing).toBe(0);
});
