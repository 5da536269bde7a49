import type { Locator, Page } from '@playwright/test';
import { expectAccessible } from './accessibility.ts';
import { test as base, expect } from './browsers.ts';

/** `join()` opens the board on a new device. Guests follow the first person's invitation. */
const test = base.extend<{ join: (name: string) => Promise<Page> }>({
  join: async ({ browser, demo }, use) => {
    const pages: Page[] = [];
    const errors: Error[] = [];
    let url = new URL(`http://localhost:${demo.port}/board.html`);
    await use(async (name) => {
      const page = await browser.newPage({ viewport: { width: 1100, height: 800 } });
      pages.push(page);
      page.on('pageerror', (error) => errors.push(error));
      await page.goto(url.href);
      await page.getByLabel('Your name').fill(name);
      await expect(page.locator('.people li')).toHaveCount(pages.length);
      await shows(page, 'Saved · Connected');
      url = new URL(await page.getByLabel('Invitation link').inputValue());
      url.hostname = 'localhost';
      return page;
    });
    for (const page of pages) await page.close();
    expect(errors).toEqual([]);
  },
});

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const shows = (page: Page, text: string) =>
  expect(page.locator('.sheet header')).toContainText(text);
const card = (page: Page, hasText: string) => page.locator('.react-flow__node', { hasText });
const place = (target: Locator) => target.evaluate(({ style }) => style.transform);
const layout = (page: Page) =>
  page
    .locator('.react-flow__node')
    .evaluateAll((all) => all.map((each) => `${each.textContent} ${each.style.transform}`).sort());

async function agree(a: Page, b: Page): Promise<void> {
  await expect(async () => expect(await layout(a)).toEqual(await layout(b))).toPass();
}

/** Drags a card and keeps holding it. */
async function hold(page: Page, title: string, x: number, y: number): Promise<void> {
  await card(page, title).hover();
  await page.mouse.down();
  await page.mouse.move(x, y, { steps: 5 });
}

async function move(page: Page, title: string, x: number, y: number): Promise<string> {
  const before = await place(card(page, title));
  await hold(page, title, x, y);
  await page.mouse.up();
  const after = await place(card(page, title));
  expect(after).not.toBe(before);
  return after;
}

async function rename(page: Page, title: string, next: string, key = 'Enter'): Promise<void> {
  await card(page, title).dblclick();
  await page.getByLabel('Title').fill(next);
  await page.keyboard.press(key);
}

async function connect(page: Page, source: string, target: string): Promise<void> {
  await card(page, source)
    .locator('.source')
    .dragTo(card(page, target).locator('.target'), { steps: 3 });
}

async function remove(page: Page, title: string): Promise<void> {
  await card(page, title).click();
  await click(page, 'Delete');
}

test('cursors and drags are live, and a drag outlives the host', async ({ join }) => {
  const [ada, bob, eve] = [await join('Ada'), await join('Bob'), await join('Eve')];
  await shows(eve, 'Ada Host');
  const origin = await place(card(eve, 'Sketch'));
  await hold(ada, 'Sketch', 200, 450);
  await hold(bob, 'Launch', 800, 500);
  await expect(eve.locator('.cursor', { hasText: 'Bob' })).toBeVisible();
  await expect(eve.locator('[data-holder=Ada]')).toHaveText('Sketch it');
  await agree(bob, eve);
  expect(await place(card(eve, 'Sketch'))).not.toBe(origin);

  await ada.close();
  await bob.mouse.move(900, 300, { steps: 5 });
  await agree(bob, eve);
  const destination = await place(card(bob, 'Launch'));
  await bob.mouse.up();
  await expect(eve.locator('[data-holder]')).toHaveCount(0);
  await expect(eve.locator('.cursor')).toHaveText(['Bob']);
  await shows(eve, 'Host');
  // Ada never dropped her card, so its drag was never part of the state.
  expect(await place(card(eve, 'Sketch'))).toBe(origin);
  await expect.poll(() => place(card(eve, 'Launch'))).toBe(destination);
});

test('a drag of 150 cards is too large for presence, and is still saved', async ({ join }) => {
  const [ada, bob] = [await join('Ada'), await join('Bob')];
  const warnings: string[] = [];
  ada.on('console', (message) => warnings.push(message.text()));
  // Positions then have fractions, as on most boards. Whole numbers would still fit.
  await click(ada, 'Zoom Out');
  await ada.getByRole('button', { name: 'Add a card' }).evaluate(async (button: HTMLElement) => {
    for (let count = 0; count < 150; count += 1) {
      button.click();
      await new Promise(requestAnimationFrame);
    }
  });
  const added = card(ada, 'New card');
  await expect(added).toHaveCount(150);
  // Most cards are off the screen, where the mouse cannot reach them.
  await ada.keyboard.down('ControlOrMeta');
  await added.evaluateAll((all: HTMLElement[]) => {
    for (const each of all) each.click();
  });
  await ada.keyboard.up('ControlOrMeta');
  await expect(ada.locator('.react-flow__node.selected')).toHaveCount(150);

  const before = await layout(ada);
  await added.first().hover();
  await ada.mouse.down();
  await ada.mouse.move(400, 400, { steps: 5 });
  await ada.mouse.up();
  await shows(ada, 'Saved · Connected');
  await agree(ada, bob);
  expect((await layout(bob)).filter((each) => !before.includes(each))).toHaveLength(150);
  expect(warnings.filter((text) => text.includes('presence.update() skipped'))).toHaveLength(1);
  await expect(bob.locator('.cursor')).toHaveText(['Ada']);
  await expect(ada.getByRole('alert')).toBeEmpty();
});

test('offline edits merge, and no edge outlives its card', async ({ join }) => {
  const [ada, bob] = [await join('Ada'), await join('Bob')];
  for (const [title, x] of [
    ['Left', 200],
    ['Right', 950],
  ] as const) {
    await click(ada, 'Add a card');
    await rename(ada, 'New card', title);
    await move(ada, title, x, 540);
  }
  await shows(ada, 'Saved');
  await agree(ada, bob);
  await click(bob, 'Go offline');

  const sketch = await move(ada, 'Sketch', 250, 380);
  await rename(ada, 'Sketch', 'Drawn by Ada');
  const build = await move(bob, 'Build', 850, 380);
  await rename(bob, 'Build', 'Built by Bob');
  // Each connects the card that the other deletes, so both orders occur, whichever side is replayed.
  for (const [page, x, connected, deleted] of [
    [ada, 450, 'Left', 'Right'],
    [bob, 700, 'Right', 'Left'],
  ] as const) {
    await rename(page, 'Pitch', `Pitch ${x}`);
    await move(page, 'Pitch', x, 250);
    // In the other order, the replayed removal would clean up after a faulty connect().
    await remove(page, deleted);
    await connect(page, 'Pitch', connected);
    await click(page, 'Add a card');
  }
  // Once both have saved, each has been a host. Until then, calls would merely be delivered late.
  for (const page of [ada, bob]) await shows(page, '6 cards, 4 arrows · Saved');

  await click(bob, 'Go back online');
  for (const page of [ada, bob]) {
    // Counted from the state, because React Flow would not draw a dangling edge.
    await shows(page, '6 cards, 3 arrows · Saved · Connected');
    await expect(card(page, 'New card')).toHaveCount(2);
    expect(await layout(page)).toEqual(
      expect.arrayContaining([`Drawn by Ada ${sketch}`, `Built by Bob ${build}`]),
    );
    await expect(card(page, 'Pitch')).toHaveText(/450|700/);
    await expect(page.getByRole('alert')).toBeEmpty();
  }
  await agree(ada, bob);
});

test('the board takes keys, survives a reload, fits a phone and is accessible', async ({
  join,
}) => {
  const ada = await join('Ada');
  await rename(ada, 'Launch', 'Canceled', 'Escape');
  const before = await place(card(ada, 'Launch'));
  await card(ada, 'Launch').press('ArrowDown');
  await card(ada, 'Sketch').click();
  await ada.keyboard.press('Delete', { delay: 50 });
  await shows(ada, '3 cards, 2 arrows · Saved');
  await ada.setViewportSize({ width: 390, height: 844 });
  await ada.reload();
  await expect(ada.getByLabel('Your name')).toHaveValue('Ada');
  await shows(ada, '3 cards, 2 arrows');
  expect(await place(card(ada, 'Launch'))).not.toBe(before);
  await card(ada, 'Launch').click();
  await click(ada, 'Rename');
  await expect(ada.getByLabel('Title')).toBeFocused();
  await expectAccessible(ada);
  expect(await ada.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
});

test('a truncated invitation to a board says so', async ({ page, demo }) => {
  await page.goto(`http://localhost:${demo.port}/board.html#${'a'.repeat(30)}`);
  await expect(page.getByRole('main')).toContainText('truncated');
});
