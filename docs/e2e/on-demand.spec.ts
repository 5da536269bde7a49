import { EventEmitter, once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test as base, expect } from '@playwright/test';
import { DocsOnDemand } from '../../demo/docs-on-demand.mjs';

/**
 * The installation ends when a test emits `installed` or `error`, and the build on `done` or `error`.
 * The global setup has already produced the site's files.
 */
const test = base.extend<{ isInstalled: boolean; demo: { origin: string; build: EventEmitter } }>({
  isInstalled: [true, { option: true }],
  demo: async ({ page, isInstalled }, use) => {
    const build = new EventEmitter();
    const docs = new DocsOnDemand({
      isInstalled,
      install: async () => {
        await once(build, 'installed');
      },
      build: async (signal) => {
        await once(build, 'done', { signal });
      },
    });
    const server = createServer(
      (request, response) => docs.handle(request, response) || response.end(),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    await use({ origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, build });
    await page.close();
    server.close().closeAllConnections();
    await docs.close();
  },
});

for (const [outcome, heading] of [
  ['done', 'API reference'],
  ['error', 'could not be built'],
] as const) {
  test(`the demo builds the site once, on demand, and a link to the reference shows the outcome: ${outcome}`, async ({
    page,
    demo: { origin, build },
  }) => {
    await page.goto(origin);
    expect(build.listenerCount('done')).toBe(0);
    await page.goto(`${origin}/docs/`);
    await page.getByRole('link', { name: 'API', exact: true }).click();
    await expect(page.locator('h1')).toContainText('Building');
    await page.reload();
    expect(build.listenerCount('done')).toBe(1);
    build.emit(outcome, new Error('a deliberately failed build'));
    await expect(page.locator('h1')).toContainText(heading);
  });
}

test.describe("before the site's tools are installed", () => {
  test.use({ isInstalled: false });

  for (const [outcome, heading] of [
    ['installed', 'Introduction'],
    ['error', 'could not be built'],
  ] as const) {
    test(`a link to a guide waits for them, and shows the outcome: ${outcome}`, async ({
      page,
      demo: { origin, build },
    }) => {
      await page.goto(`${origin}/docs/guide/introduction.html`);
      await expect(page.locator('h1')).toContainText('Installing');
      build.emit(outcome, new Error('a deliberately failed installation'));
      await expect(page.locator('h1')).toContainText(heading);
    });
  }
});

test('a reader follows the guides during the build, and continues on the built site', async ({
  page,
  demo: { origin, build },
}) => {
  await page.goto(`${origin}/docs/`);
  await page.getByRole('link', { name: 'Get started', exact: true }).click();
  await expect(page.locator('h1')).toContainText('Introduction');

  await page.getByRole('navigation').getByRole('link', { name: 'WebSocket with history' }).click();
  const group = page.locator('.vp-code-group').first();
  await group.getByText('server.ts', { exact: true }).click();
  await expect(group.locator('pre:visible')).toContainText('function createBackend');

  build.emit('done');
  await expect(page.getByRole('status')).toContainText('finished');
  await page.getByRole('navigation').getByRole('link', { name: 'Leader election' }).click();
  await expect(page.getByRole('button', { name: 'Search' })).toBeVisible();
});

test('the plain pages and the built site link back to the demo', async ({
  page,
  demo: { origin, build },
}) => {
  const followLink = async () => {
    await page.goto(`${origin}/docs/guide/rooms.html`);
    await page.getByRole('link', { name: 'Demo', exact: true }).click();
    await expect(page).toHaveURL(`${origin}/`);
    await expect(page.locator('body')).toBeEmpty();
  };
  await followLink();
  build.emit('done');
  await expect.poll(async () => (await fetch(`${origin}/docs/`)).status).toBe(200);
  await followLink();

  const { url } = await fetch(`${origin}/docs/demo/board.html?player=ada`);
  expect(url).toBe(`${origin}/board.html?player=ada`);
});

test('during the build, every guide is served, but no generated page or other file', async ({
  demo: { origin },
}) => {
  const read = async (page: string) => (await fetch(`${origin}/docs/${page}`)).text();
  for (const file of readdirSync(new URL('../guide', import.meta.url))) {
    const html = await read(`guide/${file.replace(/md$/, 'html')}?from=demo`);
    expect(html, file).toContain('<h1 id=');
  }
  for (const page of ['reference/api/index.html', 'package.json', '..%2FREADME.html'])
    expect(await read(page), page).toContain('<h1>Building');
});
