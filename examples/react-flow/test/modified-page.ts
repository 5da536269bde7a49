// Reaches into a board's page, as its user could with the browser's developer tools.
import type { Page } from 'playwright-core';
import type { Board } from '../use-flow.ts';

const FAR = { x: 1e308, y: -1e308 };
/** Converting this to a string or a number throws. */
const UNPRINTABLE = { toString: null, valueOf: null };

/** None of these has a usable cursor or drag. The last one breaks every field. */
export const MALFORMED_PRESENCES: object[] = [
  { name: {}, cursor: null, drag: {} },
  { color: {}, selection: 7 },
  { name: null, cursor: true, drag: null },
  { name: [{}], cursor: [1, 2], drag: 'idea' },
  { name: 7, cursor: { x: 'NaN', y: null }, drag: { idea: { x: '9', y: '9' }, build: null } },
  { name: 'W'.repeat(7000), cursor: FAR, drag: { idea: FAR, build: { x: 1 } } },
  { name: UNPRINTABLE, cursor: { x: UNPRINTABLE, y: 0 }, drag: { idea: { x: UNPRINTABLE } } },
];

/** Returns a handle to the page's room, which it finds in the props of `<Canvas>`. */
export function roomOf(page: Page) {
  return page.locator('.canvas').evaluateHandle((canvas): Board['room'] => {
    const fiber = Object.entries(canvas).find(([key]) => key.startsWith('__reactFiber'))?.[1];
    return fiber.return.memoizedProps.board.room;
  });
}

/** Replaces one page's whole presence, and waits until the other has rendered it or has crashed. */
export async function forgePresence(value: object, { from, to }: { from: Page; to: Page }) {
  const [sender, recipient] = [await roomOf(from), await roomOf(to)];
  const marker = Math.random();
  const json = JSON.stringify({ ...value, marker });
  await sender.evaluate(({ presence }, json) => {
    const honest = presence.value;
    // `update()` merges into the current value, so clear that first to send one with missing
    // fields.
    Object.assign(presence, { value: {} });
    presence.update(JSON.parse(json));
    // The sender renders its own value too, and must not crash itself.
    Object.assign(presence, { value: honest });
  }, json);
  await to.waitForFunction(
    ({ recipient, marker }) =>
      !document.querySelector('.canvas') ||
      recipient.presence.others.some(({ value }) => Object(value).marker === marker),
    { recipient, marker },
  );
  await to.evaluate(() => new Promise(requestAnimationFrame));
}
