import { expect, type Page } from '@playwright/test';

/** The smallest target that a finger hits reliably, in CSS pixels (WCAG 2.5.5). */
const FINGER = 44;

/** Checks a page on a screen of 320 px, with normal and with doubled text. */
export async function expectToFitPhone(page: Page): Promise<void> {
  await page.setViewportSize({ width: 320, height: 640 });
  for (const fontSize of ['100%', '200%']) {
    await page.evaluate((size) => (document.documentElement.style.fontSize = size), fontSize);
    await expect.poll(() => page.evaluate(listMisfits, FINGER)).toEqual([]);
  }
  await page.evaluate(() => (document.documentElement.style.fontSize = ''));
}

function listMisfits(finger: number): string[] {
  const misfits: string[] = [];
  const nameOf = (element: Element) => `${element.tagName} ${element.textContent?.slice(0, 30)}`;
  const { scrollWidth } = document.documentElement;
  if (scrollWidth > innerWidth) misfits.push(`The page is ${scrollWidth} px wide`);

  const splitWordsIn = (element: Element) =>
    [...element.childNodes].flatMap((node) => {
      const words = node instanceof Text ? [...node.data.matchAll(/\b\w{1,10}\b/g)] : [];
      return words.flatMap(({ 0: word, index }) => {
        const range = new Range();
        range.setStart(node, index);
        range.setEnd(node, index + word.length);
        return range.getClientRects().length > 1 ? `“${word}” is split` : [];
      });
    });

  for (const element of document.querySelectorAll<HTMLElement>('body *')) {
    // These pan, scroll, fade out or break anywhere by design.
    const isExempt = element.closest(
      'svg, pre, code, .orders, .lanes, .strip, .react-flow__viewport',
    );
    if (isExempt || element.closest('.react-flow__attribution') || !element.checkVisibility()) {
      continue;
    }

    const { right, width, height } = element.getBoundingClientRect();
    const box = element.parentElement?.closest('.card, .window')?.getBoundingClientRect();
    if (right > (box?.right ?? innerWidth) + 1) misfits.push(`${nameOf(element)} sticks out`);

    const hasText = [...element.childNodes].some(
      (node) => node instanceof Text && node.data.trim(),
    );
    const isEllipsized = getComputedStyle(element).textOverflow === 'ellipsis';
    if (hasText && !isEllipsized && element.scrollWidth > element.clientWidth + 1) {
      if (element.clientWidth > 0) misfits.push(`${nameOf(element)} is cut off`);
    }

    // The devtools' tables are in a shadow root.
    const cells = element.shadowRoot?.querySelectorAll('th, td') ?? [];
    misfits.push(...[element, ...cells].flatMap(splitWordsIn));

    // A link in a sentence is exempt, as in WCAG.
    const isTarget = element.matches('button, nav a, a.button, label:has([type=radio])');
    if (isTarget && (height < finger - 1 || width < finger - 1)) {
      misfits.push(`${nameOf(element)} is ${Math.round(width)} × ${Math.round(height)} px`);
    }
  }

  return misfits;
}
