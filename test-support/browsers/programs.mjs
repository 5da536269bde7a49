import { createRequire } from 'node:module';
import path from 'node:path';
import { Program } from '../programs/program.mjs';
import { isInstalled, root } from '../programs/workspace.mjs';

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
  download: 'npx playwright install chromium',
});

/** The path of Playwright's Chromium, which is known only once dependencies are installed. */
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
  probeFlag: '--help',
});

/** The virtual display that WebKit needs. */
export const xvfb = new Program({
  name: 'Xvfb',
  variable: 'DOYEN_XVFB',
  packages: ['xvfb'],
  probeFlag: '-help',
});
