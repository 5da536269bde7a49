import type { Page } from '@playwright/test';
import { expect, test } from './tabs.ts';

/** Longer than the slowest timer that redraws a page. */
const WATCH_MS = 1_500;

test.use({ viewport: { width: 1366, height: 768 }, contextOptions: {} });

test('Socket slides its orders without a layout in every frame', async ({ page, demo }) => {
  await page.goto(`http://localhost:${demo.port}/`);
  const received = async () => Number(await page.locator('.received').first().textContent());
  await expect.poll(received).toBeGreaterThan(1);
  await page.waitForFunction(() => document.querySelector('.orders ol')?.getAnimations().length);

  const before = await received();
  const layouts = await countEvents(page, ['Layout']);
  // The three members can report one order in three different frames.
  expect(layouts).toBeLessThanOrEqual(3 * ((await received()) - before + 1));
});

// Socket and Election have something new to show twice a second.
for (const [address, whenIdle] of [
  ['picture.html?peers=0&picture=small&tile=128&iterations=20', 'complete'],
  ['board.html', 'Saved · Connected'],
  ['poker.html', 'Nothing pending'],
  ['editor.html', 'leads, and holds the socket'],
  ['database.html', 'No rows yet'],
] as const) {
  test(`${address} stops rendering while nothing changes`, async ({ page, demo }) => {
    await page.goto(`http://localhost:${demo.port}/${address}`);
    await expect(page.getByRole('main')).toContainText(whenIdle);

    const rendering = ['UpdateLayoutTree', 'Paint', 'DrawFrame'];
    await expect.poll(() => countEvents(page, rendering)).toBe(0);
  });
}

/** Watches the page for a while, and counts the trace events that have one of these names. */
async function countEvents(page: Page, names: readonly string[]): Promise<number> {
  const browser = page.context().browser();
  const categories = ['devtools.timeline', 'disabled-by-default-devtools.timeline.frame'];
  await browser?.startTracing(page, { categories });
  await page.waitForTimeout(WATCH_MS);

  const trace: { traceEvents: { name: string }[] } = JSON.parse(
    String(await browser?.stopTracing()),
  );
  return trace.traceEvents.filter(({ name }) => names.includes(name)).length;
}
