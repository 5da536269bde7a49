import { expect, type Page, test } from '@playwright/test';

// The fixture prefers reduced motion, so the counter changes only when a test clicks it.

const faultButton = (page: Page, fault: string) =>
  page.getByRole('button', { name: `${fault} the leader` });
const status = (page: Page) => page.locator('.election').getByRole('status');
const leaderName = (page: Page) => page.locator('[data-role="leader"] .name');
const followerButton = (page: Page) => page.locator('[data-role="follower"] button').first();

/** Waits until all three members are running and show `count`. */
async function expectCount(page: Page, count: number): Promise<void> {
  await expect(faultButton(page, 'Close')).toBeEnabled();
  await expect(page.locator('.election .count')).toHaveText(Array(3).fill(String(count)));
}

async function journals(page: Page): Promise<string[]> {
  const databases = await page.evaluate(() => indexedDB.databases());
  return databases.map(({ name = '' }) => name).filter((name) => name.startsWith('doyen-journal'));
}

for (const fault of ['Close', 'Crash', 'Hang']) {
  test(`${fault} causes one timed failover that loses no count`, async ({ page }) => {
    await page.goto('./');
    await followerButton(page).click();
    await expectCount(page, 1);
    const victim = String(await leaderName(page).textContent());

    // Clicking within one task puts calls in flight on both sides of the fault.
    await faultButton(page, fault).evaluate((button: HTMLElement) => {
      for (let clicks = 0; clicks < 10; clicks++) {
        document.querySelector<HTMLElement>('[data-role="follower"] button')?.click();
        button.click();
      }
    });
    const time = fault === 'Hang' ? '[\\d.]+ s' : '[\\d.]+ m?s';
    await expect(status(page)).toHaveText(new RegExp(`^${victim} .* took over in ${time}`));
    await expectCount(page, 11);
    await expect(leaderName(page)).not.toHaveText(victim);

    await page.getByRole('button', { name: `+1 from ${victim}` }).click();
    await expectCount(page, 12);
    await expect.poll(() => page.workers().length).toBe(3);
  });
}

test('tabs are independent, and leave no workers or counters behind', async ({ page, context }) => {
  await page.goto('./');
  await followerButton(page).click();
  await expectCount(page, 1);
  const own = await journals(page);
  const abandoned = 'doyen-journal/home-abandoned/counter';
  await page.evaluate((name) => {
    const request = indexedDB.open(name);
    request.onsuccess = () => request.result.close();
  }, abandoned);
  await expect.poll(() => journals(page)).toContain(abandoned);

  const other = await context.newPage();
  await other.goto('./');
  await expectCount(other, 0);
  await expect.poll(() => journals(page)).not.toContain(abandoned);
  await other.getByRole('link', { name: 'Compare', exact: true }).click();
  await expect.poll(() => other.workers().length).toBe(0);
  await expect.poll(() => journals(page)).toEqual(own);

  await followerButton(page).click();
  await expectCount(page, 2);
  await other.goBack();
  await expectCount(other, 0);
});

test('a hidden tab stops its workers, and continues when it is shown', async ({ page }) => {
  const setHidden = (value: boolean) => {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  };
  await page.goto('./');
  await followerButton(page).click();
  await expectCount(page, 1);
  await page.evaluate(setHidden, true);
  await expect.poll(() => page.workers().length).toBe(0);
  await page.evaluate(setHidden, false);
  await expectCount(page, 1);
});

test('the page names a missing feature', async ({ page }) => {
  await page.addInitScript(() => Reflect.deleteProperty(globalThis, 'BroadcastChannel'));
  await page.goto('./');
  await expect(status(page)).toContainText('This browser lacks BroadcastChannel');
});

test('the page reports a worker that fails to load, and can try again', async ({ page }) => {
  await page.route('**/member-worker*', (route) => route.abort());
  await page.goto('./');
  await expect(status(page)).toContainText('A worker could not be loaded');
  await page.unrouteAll();
  await page.getByRole('button', { name: 'Try again' }).click();
  await expectCount(page, 0);
});

test.describe('without JavaScript', () => {
  test.use({ javaScriptEnabled: false });

  test('the page explains the election', async ({ page }) => {
    await page.goto('./');
    await expect(status(page)).toContainText('JavaScript');
  });
});
