import { createSecret } from '@doyen/webrtc';
import type { Page } from '@playwright/test';
import { expectAccessible } from './accessibility.ts';
import { readCode } from './qr-code.ts';
import type { Tab } from './tab.ts';
import { agree, expect, test } from './tabs.ts';

const LINK = /^http:\/\/.+#room=([\w-]{43})$/;

/** Presses the button by keyboard, and returns the link once the tab is in its new room. */
async function makeRoom({ page }: Tab): Promise<string> {
  await page.getByRole('button', { name: 'Private room' }).press('Enter');
  const link = page.getByLabel('Link to this private room', { exact: true });
  await expect(link).toHaveValue(LINK);
  return link.inputValue();
}

test('a private room admits only browsers that have its link', async ({ tabs }) => {
  const [host, former] = await tabs.openMany(2);
  if (!host || !former) throw new Error('two tabs');
  const link = await makeRoom(host);
  const guest = await tabs.open({ link });
  const before = await agree([host, guest]);

  const withoutSecret = await tabs.open({ link: link.replace(/#.*/, '') });
  await agree([withoutSecret]);
  // The time these tabs take to connect in another room gives an intruder time to appear.
  const otherLink = await makeRoom(former);
  await agree([former, await tabs.open({ link: otherLink })]);
  await agree([withoutSecret]);
  expect(await agree([host, guest])).toEqual(before);

  await guest.page.reload();
  await guest.opened();
  await agree([host, guest]);
});

test('a private room’s secret never appears in requests, signaling messages or logs', async ({
  tabs,
}) => {
  const host = await tabs.open();
  const captured: string[] = [];
  host.page.on('console', (message) => captured.push(message.text()));
  host.page.on('request', (request) => {
    // Playwright includes the URL fragment, which browsers do not send.
    captured.push(request.url().replace(/#.*/, ''), JSON.stringify(request.headers()));
  });
  host.page.on('websocket', (socket) => {
    captured.push(socket.url());
    socket.on('framesent', ({ payload }) => captured.push(String(payload)));
  });
  const link = await makeRoom(host);
  const secret = LINK.exec(link)?.[1] ?? '';
  await agree([host, await tabs.open({ link })]);
  expect(captured.some((text) => text.includes('/v1/'))).toBe(true);
  expect(captured.filter((text) => text.includes(secret))).toEqual([]);
});

test('a private room is accessible, fits a phone, and has a readable QR code', async ({ tabs }) => {
  const host = await tabs.open();
  const { page } = host;
  const link = await makeRoom(host);
  await expectAccessible(page);
  await page.setViewportSize({ width: 390, height: 844 });
  await expectAccessible(page);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
  const code = page.getByRole('img', { name: 'QR code' });
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    await expect.poll(() => readCode(code)).toBe(link);
  }
});

test('a private room’s link can be copied on plain HTTP, and another leads out of the room', async ({
  tabs,
}) => {
  const host = await tabs.open();
  const link = await makeRoom(host);
  const { page } = await tabs.open({ link });
  expect(await page.evaluate(() => isSecureContext)).toBe(false);
  await page.getByRole('button', { name: 'Copy link' }).press('Enter');
  await expect(page.getByRole('button', { name: 'Copied' })).toBeFocused();
  await host.page.context().grantPermissions(['clipboard-read']);
  await host.page.bringToFront();
  expect(await host.page.evaluate(() => navigator.clipboard.readText())).toBe(link);

  await host.page.getByRole('link', { name: 'Back to the public room' }).click();
  await expect(host.page.getByRole('button', { name: 'Private room' })).toBeVisible();
  await expect(host.page).toHaveURL(/\/picture\.html$/);
});

async function expectRefusal(page: Page, url: string, why: string): Promise<void> {
  const sockets: string[] = [];
  page.on('websocket', (socket) => sockets.push(socket.url()));
  await page.goto(url);
  // The editor's status holds both a headline and the reason.
  const status = page.getByRole('status');
  const headline = status.or(status.locator('#headline')).last();
  await expect(headline).toHaveText('This tab could not join.');
  await expect(page.locator('#hint, #detail')).toContainText(why);
  await expectAccessible(page);
  expect(sockets).toEqual([]);

  // Neither the page's own offer nor the navigation leads back to the error.
  const { pathname } = new URL(url);
  await expect(page.getByRole('link', { name: 'Open the public room' })).toHaveAttribute(
    'href',
    pathname,
  );
  await page.locator('nav [aria-current]').click();
  await expect(page).toHaveURL(url.replace(/#.*/, ''));
}

test('a malformed private link shows an error and joins no room', async ({ page, demo }) => {
  const url = `http://localhost:${demo.port}/picture.html#room=abc`;
  await expectRefusal(page, url, 'damaged or incomplete');
});

for (const name of ['editor', 'database']) {
  test(`the ${name} page rejects a private link`, async ({ page, demo }) => {
    const url = `http://localhost:${demo.port}/${name}.html#room=${createSecret()}`;
    await expectRefusal(page, url, 'is for a private room');
  });
}
