// Starts examples as the README says, with Vite's dev server. Only those whose other tests all use
// a bundle belong here: two dev servers for one example would overwrite each other's cache.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { launchHeadless } from '../../test-support/browsers/chromium-fixture.ts';
import { root } from '../../test-support/programs/workspace.mjs';
import { PATIENTLY } from '../common/tabs.ts';

const browser = await launchHeadless();
afterAll(() => browser.close());

/** Returns the first address that the example prints. */
async function start(folder: string): Promise<string> {
  const child = spawn(process.execPath, [`examples/${folder}/start.mjs`], {
    cwd: root,
    env: { ...process.env, PORT: '0' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await exited;
  });

  for await (const line of createInterface(child.stdout)) {
    if (line.trim().startsWith('http://')) return line.trim();
  }
  throw new Error('The example exited before it printed its address.');
}

it.each(['event-source', 'mqtt', 'socket-io', 'trpc'])('%s starts and connects', async (folder) => {
  const url = await start(folder);
  const page = await browser.newPage();
  onTestFinished(() => page.close());

  await page.goto(url);
  await expect.poll(() => page.textContent('#status'), PATIENTLY).toBe('This tab is the leader.');
});

it('yjs-documents builds its page, starts and logs in', async () => {
  const url = await start('yjs-documents');
  const page = await browser.newPage();
  onTestFinished(() => page.close());

  await page.goto(url);
  await page.getByText('Log in as Bob').click();
  await page.waitForSelector('[type=submit]:enabled');
});
