import { createRequire } from 'node:module';
import { expect, type Page } from '@playwright/test';
import type axe from 'axe-core';

const axeFile = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

/** The second scheme changes only colors, so it repeats only the rules about them. */
const SCHEMES: ['light' | 'dark', axe.RunOptions][] = [
  ['light', {}],
  ['dark', { runOnly: ['color-contrast', 'link-in-text-block'] }],
];

/** Asserts that axe finds no violations in either color scheme. */
export async function expectAccessible(page: Page, frames = [page.mainFrame()]): Promise<void> {
  for (const frame of frames) await frame.addScriptTag({ path: axeFile });
  for (const [colorScheme, options] of SCHEMES) {
    await page.emulateMedia({ colorScheme });
    expect(await page.evaluate(findViolations, options), colorScheme).toEqual([]);
  }
}

/** Runs in the page. A full report is slow, because it describes every element that passes. */
async function findViolations(options: axe.RunOptions): Promise<string[]> {
  const scope = globalThis as unknown as { axe: typeof axe };
  const { violations } = await scope.axe.run(document, { ...options, resultTypes: ['violations'] });
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`);
}
