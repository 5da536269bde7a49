import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';

/**
 * Matches the host of a public STUN server, which tests and benchmarks must never contact or
 * look up. WebRTC appends a dot to the name, so a rule without the wildcard would have no effect.
 */
export const PUBLIC_STUN_HOST = 'stun.cloudflare.com*';

const RESOLVER_RULES = '--host-resolver-rules=';

/** A flag that makes `insecure.test` resolve to loopback. */
export const INSECURE_HOST = `${RESOLVER_RULES}MAP insecure.test 127.0.0.1, MAP localhost 127.0.0.1`;

/**
 * Chromium honors only the last `--disable-features` flag, so this list repeats what Playwright
 * disables. The spare renderer and the omnibox popups are disabled because they cost as much CPU as
 * a tab.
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
  // Chromium's sandbox does not work as root.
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
 * Runs the GPU and network services in the browser's process. That makes two processes fewer to
 * start, and to pass each request through. Tabs keep their own. Chromium honors only the last
 * `--enable-features` flag, so this repeats what Playwright enables.
 */
export const FEWER_PROCESSES = [
  '--disable-software-rasterizer',
  '--in-process-gpu',
  '--enable-features=CDPScreenshotNewSurface,NetworkServiceInProcess2',
];

/** These save a tab some CPU time, and change nothing that a page can see. */
const CHEAPER_TABS = [
  '--js-flags=--single-threaded-gc --min-semi-space-size=8',
  `--disable-features=${[
    ...DISABLED_FEATURES,
    'PartitionAllocBackupRefPtr',
    'PartitionAllocMemoryReclaimer',
    'PartitionAllocSchedulerLoopQuarantine',
  ]}`,
];

/**
 * Returns launch options for the Chromium that `npm test` found, falling back to Debian's or
 * Playwright's.
 *
 * @param {string[]} flags Additional command-line flags.
 */
export function chromiumOptions(...flags) {
  const places = [process.env['DOYEN_CHROMIUM'], '/usr/bin/chromium'];
  const found = places.find((place) => place !== undefined && existsSync(place));
  return {
    executablePath: found ?? downloadedPath(),
    args: [...FLAGS, ...withoutPublicStun(flags)],
  };
}

/**
 * Like `chromiumOptions()`, but with the flags that save CPU time, and in the headless shell if
 * there is one, which uses half as much per tab.
 *
 * @param {string[]} flags Additional command-line flags.
 */
export function headlessOptions(...flags) {
  const options = chromiumOptions(...FEWER_PROCESSES, ...CHEAPER_TABS, ...flags);
  const shell = path.join(path.dirname(options.executablePath), 'chromium-headless-shell');
  return existsSync(shell) ? { ...options, executablePath: shell } : options;
}

/** Playwright takes about a second to load, which tests that use Puppeteer need not spend. */
function downloadedPath() {
  /** @type {typeof import('playwright-core')} */
  const playwright = createRequire(import.meta.url)('playwright-core');
  return playwright.chromium.executablePath();
}

/**
 * Resolves the public STUN host to loopback, unless `flags` map it elsewhere. Chromium honors only
 * the last `--host-resolver-rules` flag, and the first rule in it that matches.
 *
 * @param {string[]} flags
 */
function withoutPublicStun(flags) {
  const given = flags.filter((flag) => flag.startsWith(RESOLVER_RULES));
  const rules = given.map((flag) => flag.slice(RESOLVER_RULES.length));
  return [
    ...flags.filter((flag) => !given.includes(flag)),
    RESOLVER_RULES + [...rules, `MAP ${PUBLIC_STUN_HOST} 127.0.0.1`].join(', '),
  ];
}
