import type { FrameLocator, Locator, Page } from '@playwright/test';
import { test as base, expect } from './tabs.ts';

interface Fixtures {
  /** Returns a new device with one blank tab. */
  device: () => Promise<Page>;
  /** Opens the board on a new device. Guests follow the first person's invitation. */
  join: (name: string) => Promise<Page>;
  /** The board's address without a secret, which starts a new board. */
  home: string;
}

/** A page, or the second person's part of one. */
type View = Page | FrameLocator;

export const test = base.extend<Fixtures>({
  device: async ({ profiles }, use) => {
    const errors: Error[] = [];
    await use(async () => {
      // Too narrow for the second person.
      const context = await profiles.newContext({ viewport: { width: 1100, height: 800 } });
      context.on('weberror', (event) => errors.push(event.error()));
      return context.newPage();
    });
    await profiles.close();
    expect(errors).toEqual([]);
  },
  home: ({ demo }, use) => use(`http://localhost:${demo.port}/board.html`),
  join: async ({ device, home }, use) => {
    let count = 0;
    let url = new URL(home);
    await use(async (name) => {
      const page = await device();
      await page.goto(url.href);
      await page.getByLabel('Your name').fill(name);
      await expect(page.locator('.people li')).toHaveCount(++count);
      await shows(page, 'Saved · Connected');
      url = new URL(await page.getByLabel('Invitation link').inputValue());
      url.hostname = 'localhost';
      return page;
    });
  },
});

export const click = (page: View, name: string) =>
  page.getByRole('button', { name, exact: true }).click();
export const shows = (page: View, text: string) =>
  expect(page.locator('.sheet header')).toContainText(text);
export const card = (page: View, hasText: string) => page.locator('.react-flow__node', { hasText });
export const notices = (page: View) => page.getByRole('alert').locator('p');
export const place = (target: Locator) => target.evaluate(({ style }) => style.transform);
export const layout = (page: View) =>
  page
    .locator('.react-flow__node')
    .evaluateAll((all) => all.map((each) => `${each.textContent} ${each.style.transform}`).sort());

export async function agree(a: View, b: View): Promise<void> {
  await expect(async () => expect(await layout(a)).toEqual(await layout(b))).toPass();
}

/** Drags a card and keeps holding it. */
export async function hold(page: Page, title: string, x: number, y: number): Promise<void> {
  await card(page, title).hover();
  await page.mouse.down();
  await page.mouse.move(x, y, { steps: 5 });
}

export async function move(page: Page, title: string, x: number, y: number): Promise<string> {
  const before = await place(card(page, title));
  await hold(page, title, x, y);
  await page.mouse.up();
  const after = await place(card(page, title));
  expect(after).not.toBe(before);
  return after;
}

/** Types a title, and stays in the field. */
export async function type(page: View, title: string, next: string): Promise<void> {
  await card(page, title).dblclick();
  await page.getByLabel('Title').fill(next);
}

export async function rename(
  page: View,
  title: string,
  next: string,
  key = 'Enter',
): Promise<void> {
  await type(page, title, next);
  await page.getByLabel('Title').press(key);
}

export async function connect(page: Page, source: string, target: string): Promise<void> {
  await card(page, source)
    .locator('.source')
    .dragTo(card(page, target).locator('.target'), { steps: 3 });
}

export async function remove(page: View, title: string): Promise<void> {
  await card(page, title).click();
  await click(page, 'Delete');
}

/** Checks that the canvas clips no card, and that no button is over the canvas. */
export async function expectCardsInSight(page: View): Promise<void> {
  const listHidden = (canvas: Element) => {
    const box = (element: Element) => element.getBoundingClientRect();
    const { top, right, bottom, left } = box(canvas.querySelector('.react-flow') as Element);
    const cards = [...canvas.querySelectorAll('.note')].filter((note) => {
      const each = box(note);
      return each.top < top || each.right > right + 1 || each.bottom > bottom || each.left < left;
    });
    const buttons = [...canvas.querySelectorAll('.tools button')];
    return [...cards, ...buttons.filter((each) => box(each).bottom > top)].map(
      (each) => each.textContent,
    );
  };
  await expect.poll(() => page.locator('.canvas').evaluate(listHidden)).toEqual([]);
}
