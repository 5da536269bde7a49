// `npm run screenshot` captures the demo just after a failover, for the README.
import path from 'node:path';
import { chromium } from 'playwright-core';
import { headlessOptions } from './chromium-options.mjs';
import { command } from './command.mjs';
import { root, tool } from './workspace.mjs';

const OUTPUT = 'docs/public/demo.png';
const TIMEOUT_MS = 180_000;
const PEERS = 4;
/** Hides secondary panels, so that the leadership timeline fits in a README. */
const COMPACT_STYLE = `
  .room, .controls, .caption, #hint, #members, #devtools, footer { display: none !important; }
  #roster { height: 256px; }
`;

async function run(script, ...args) {
  const options = { cwd: root, limitMs: TIMEOUT_MS };
  const { code } = await command(process.execPath, [script, ...args], options);
  if (code !== 0) throw new Error('The demo could not be built. See the errors above.');
}

/** Waits until `fraction` of the picture is done. */
function waitForProgress(page, fraction) {
  const isDone = (wanted) => document.querySelector('#progress').position >= wanted;
  return page.waitForFunction(isDone, fraction, { polling: 50 });
}

/** Makes a peer the leader, and crashes it partway through a picture. */
async function stageFailover(page) {
  for (let added = 0; added < PEERS; added++) await page.click('#add-peer');
  await page.locator('#members > li').nth(PEERS).waitFor();
  const peer = page.locator('[data-peer]').first();
  const id = await peer.getAttribute('data-peer');
  await page.evaluate((id) => doyen.leadership.transfer(id), id);
  await page.waitForFunction((id) => doyen.leadership.current?.id === id, id);
  await waitForProgress(page, 0.7);
  await peer.getByRole('button', { name: 'Crash' }).click();
  await page.waitForFunction((id) => (doyen.leadership.current?.id ?? id) !== id, id);
  await waitForProgress(page, 0.8);
}

const packages = ['room', 'yjs'].map((name) => `packages/${name}`);
await run(tool('typescript', 'tsc'), '-b', ...packages);
await run(tool('vite', 'vite'), 'build', 'demo', '--logLevel', 'warn');
// Imported lazily, because it needs the packages that were just built.
const { startDemo } = await import('../demo/server.mjs');
const demo = await startDemo({ port: 0 });
const browser = await chromium.launch(headlessOptions());
try {
  const viewport = { width: 1240, height: 900 };
  const page = await browser.newPage({ viewport, colorScheme: 'dark', reducedMotion: 'reduce' });
  page.setDefaultTimeout(TIMEOUT_MS);
  await page.goto(`http://localhost:${demo.port}/`);
  await stageFailover(page);
  await page.addStyleTag({ content: COMPACT_STYLE });
  await page.mouse.move(0, 0);
  await page.screenshot({ path: path.join(root, OUTPUT), fullPage: true });
  console.log(`Wrote ${OUTPUT}`);
} finally {
  await browser.close();
  await demo.close();
}
