import { existsSync } from 'node:fs';
import path from 'node:path';
import { chromium } from 'playwright-core';

/**
 * Chromium obeys only the last such flag, so this one also names what Playwright turns off. Where the last two are
 * on, each window loads two pages for its address bar, which cost as much as a tab; so does a spare renderer.
 */
const DISABLED_FEATURES = [
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'HttpsFirstBalancedModeAutoEnable',
  'HttpsUpgrades',
  'MediaRouter',
  'OptimizationHints',
  'PaintHolding',
  'SpareRendererForSitePerProcess',
  'WebUIOmniboxAimPopup',
  'WebUIOmniboxPopup',
];

const FLAGS = [
  // Chromium does not start for root without this one.
  ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-gpu',
  '--disable-quic',
  '--disable-sync',
  '--no-first-run',
  `--disable-features=${DISABLED_FEATURES}`,
];

/**
 * How tests and benchmarks start Chromium: the one that `npm test` has found, else Debian's or Playwright's.
 *
 * @param {string[]} flags more of them
 */
export function chromiumOptions(...flags) {
  const places = [process.env['DOYEN_CHROMIUM'], '/usr/bin/chromium'];
  const found = places.find((place) => place !== undefined && existsSync(place));
  return { executablePath: found ?? chromium.executablePath(), args: [...FLAGS, ...flags] };
}

/**
 * For pages that need no window: a tab takes half the processor time in the headless shell, if one is installed beside
 * Chromium.
 *
 * @param {string[]} flags more of them
 */
export function headlessOptions(...flags) {
  const options = chromiumOptions(...flags);
  const shell = path.join(path.dirname(options.executablePath), 'chromium-headless-shell');
  return existsSync(shell) ? { ...options, executablePath: shell } : options;
}
