// `npm run screenshot` captures the demo's first page for the README, and its election page and
// board for the guides.
import path from 'node:path';
import { chromium } from 'playwright-core';
import { headlessOptions } from '../test-support/browsers/chromium-options.mjs';
import { command } from '../test-support/programs/command.mjs';
import { root, tool } from '../test-support/programs/workspace.mjs';

/** Too narrow for the second person, whom the page would add beside the first. */
const BOARD_WINDOW = { width: 1060, height: 800, colorScheme: 'light', deviceScaleFactor: 1.5 };
const PICTURES = [
  { address: '', output: 'docs/public/demo.png', stage: stageFailover, height: 720 },
  { address: 'election.html', output: 'docs/public/election.png', stage: stageSplit, height: 705 },
  {
    address: 'board.html',
    output: 'docs/public/board.png',
    stage: stageBoard,
    selector: '.sheet',
    ...BOARD_WINDOW,
  },
];
const TIMEOUT_MS = 180_000;

async function run(script, ...args) {
  const options = { cwd: root, limitMs: TIMEOUT_MS };
  const { code } = await command(process.execPath, [script, ...args], options);
  if (code !== 0) throw new Error('The demo could not be built. See the errors above.');
}

/** Crashes the leader once it has received ten orders, and waits for its successor's socket. */
async function stageFailover(page) {
  await page.locator('[data-role=leader] .received', { hasText: /\d\d/ }).waitFor();
  await page.getByRole('button', { name: 'Crash leader' }).click();
  await page.getByText('took over').waitFor();
  // The line to the middle tab is vertical, and without a width it never counts as visible.
  await page.locator('#lines .live').waitFor({ state: 'attached' });
}

/** Splits the network, and waits until the two jobs have overlapped for ten seconds. */
async function stageSplit(page) {
  await page.locator('#log', { hasText: /\d\d writes/ }).waitFor();
  await page.getByRole('button', { name: 'Split the network' }).click();
  await page.locator('#totals', { hasText: /2\d stale/ }).waitFor();
}

/** Brings three guests to the board. Two of them point, and the third holds a card. */
async function stageBoard(page) {
  await page.locator('.note').first().waitFor();
  const guests = [];
  for (const name of ['Nancy', 'Barbara', 'Omar']) {
    const guest = await browser.newPage({ viewport: page.viewportSize() });
    guest.setDefaultTimeout(TIMEOUT_MS);
    await guest.goto(page.url());
    await guest.getByLabel('Your name').fill(name);
    guests.push(guest);
  }

  const [nancy, barbara, omar] = guests;
  await barbara.mouse.move(230, 560);
  await omar.mouse.move(720, 320);
  await nancy.locator('.note', { hasText: 'Launch' }).hover({ position: { x: 160, y: 45 } });
  await nancy.mouse.down();
  await nancy.mouse.move(860, 610, { steps: 40 });
  await page.locator('[data-holder=Nancy]').waitFor();
  await page.locator('.cursor').nth(2).waitFor();
  // The drag reaches this page a little later than it began.
  await page.waitForTimeout(1000);
}

const packages = ['room', 'yjs', 'react'].map((name) => `packages/${name}`);
await run(tool('typescript', 'tsc'), '-b', ...packages);
await run(tool('vite', 'vite'), 'build', 'demo', '--logLevel', 'warn');
// Imported lazily, because it needs the packages that were just built.
const { startDemo } = await import('../demo/server.mjs');
const demo = await startDemo({ port: 0 });
const browser = await chromium.launch(headlessOptions());
try {
  for (const { address, output, stage, selector, width = 1240, height, ...look } of PICTURES) {
    const options = { viewport: { width, height }, colorScheme: 'dark', reducedMotion: 'reduce' };
    const page = await browser.newPage({ ...options, ...look });
    page.setDefaultTimeout(TIMEOUT_MS);
    await page.goto(`http://localhost:${demo.port}/${address}`);
    await stage(page);

    await page.mouse.move(0, 0);
    await (selector ? page.locator(selector) : page).screenshot({ path: path.join(root, output) });
    await page.close();
    console.log(`Wrote ${output}`);
  }
} finally {
  await browser.close();
  await demo.close();
}
