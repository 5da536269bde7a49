import { createRequire } from 'node:module';
import path from 'node:path';
import { command } from './command.mjs';
import { Program } from './program.mjs';
import { install, isInstalled, root, tool } from './workspace.mjs';

/** Waiting longer does not help when Playwright's server is out of reach. */
const DOWNLOAD_LIMIT_MS = 60_000;

export const chromium = new Program({
  name: 'chromium',
  variable: 'DOYEN_CHROMIUM',
  packages: ['chromium', 'chromium-headless-shell'],
  places: () => [
    'chromium',
    'chromium-browser',
    'google-chrome',
    'google-chrome-stable',
    'chrome',
    '/snap/bin/chromium',
    '/opt/google/chrome/chrome',
    '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
    '/Applications/Chromium.app/Contents/MacOS/Chromium',
    'C:\\Program Files\\Google\\Chrome\\Application\\chrome.exe',
    'C:\\Program Files (x86)\\Google\\Chrome\\Application\\chrome.exe',
    'C:\\Program Files (x86)\\Microsoft\\Edge\\Application\\msedge.exe',
    ...downloaded(),
  ],
  download: async () => {
    if (!(await install())) return undefined;
    const script = tool('playwright-core', 'playwright-core');
    const options = { limitMs: DOWNLOAD_LIMIT_MS };
    return command(process.execPath, [script, 'install', 'chromium'], options);
  },
});

/** Where Playwright keeps its Chromium; unknown while the dependencies are still being installed. */
function downloaded() {
  if (!isInstalled()) return [];
  return [
    createRequire(path.join(root, 'package.json'))('playwright-core').chromium.executablePath(),
  ];
}

export const firefox = new Program({
  name: 'firefox-esr',
  variable: 'DOYEN_FIREFOX',
  places: () => ['firefox-esr', 'firefox'],
});

export const webkit = new Program({
  name: 'WebKitWebDriver',
  variable: 'DOYEN_WEBKIT',
  packages: ['webkit2gtk-driver'],
  question: '--help',
});

/** The screen in memory that WebKit needs. */
export const xvfb = new Program({
  name: 'Xvfb',
  variable: 'DOYEN_XVFB',
  packages: ['xvfb'],
  question: '-help',
});
