import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
  setUpSignaling,
} from '../../../../test-support/browsers/chromium-fixture.ts';
import { openSite } from '../../../../test-support/site.ts';
import { readSnippet } from '../../../../test-support/snippet.ts';

const signalingUrl = setUpSignaling();

/** Bundles the snippet with its own imports. Only the signaling server's address differs. */
async function bundleSnippet(marker: string): Promise<string> {
  const snippet = readSnippet('README.md', marker);
  const { outputFiles } = await build({
    stdin: {
      contents: snippet.replace('ws://127.0.0.1:8787/v1', signalingUrl()),
      loader: 'ts',
      resolveDir: fileURLToPath(new URL('.', import.meta.url)),
    },
    bundle: true,
    write: false,
    format: 'esm',
    conditions: ['doyen-source'],
  });
  return outputFiles[0]?.text ?? '';
}

/** The leader that a device has rendered last. */
const leaderOn = (device: Page) => device.evaluate<string | undefined>('app.leaders.at(-1)');
const workOn = (device: Page) => device.evaluate<string[]>('app.work');
const epochOf = (line = '') => Number(/^Working in epoch (\d+)$/.exec(line)?.[1]);

/** Waits until the devices agree on a leader other than `previous`, and exactly one of them works. */
async function settle(devices: Page[], previous?: string) {
  await expect
    .poll(async () => {
      const [first, ...others] = await Promise.all(devices.map(leaderOn));
      return first !== undefined && first !== previous && others.every((id) => id === first);
    }, EVENTUALLY)
    .toBe(true);
  for (const device of devices) await device.evaluate('app.work.length = 0');
  // Three lines take over an interval, in which any other device's timer would fire too.
  const work = () => Promise.all(devices.map(workOn));
  await expect.poll(async () => (await work()).flat().length, EVENTUALLY).toBeGreaterThan(2);
  const lines = await work();
  const [device, ...rivals] = devices.filter((_, index) => lines[index]?.length);
  expect(rivals.length).toBe(0);
  if (!device) throw new Error('No device is working');
  return { device, id: await leaderOn(device), epoch: epochOf(lines.flat().at(-1)) };
}

test("the README's election moves its work to a survivor after a crash and after a close", async () => {
  const site = await openSite(new URL('readme-app.ts', import.meta.url));
  onTestFinished(() => site.close());
  const browser = await ChromiumFixture.launch(site.origin, 'app');
  onTestFinished(() => browser.close());
  const content = await bundleSnippet('leadership.lead(');
  let devices: Page[] = [];
  for (let count = 0; count < 3; count += 1) {
    const device = await browser.openDevice();
    await device.addScriptTag({ content, type: 'module' });
    devices.push(device);
  }

  let leader = await settle(devices);
  for (const end of [(tab: Page) => browser.crash(tab), (tab: Page) => tab.close()]) {
    const previous = leader;
    await end(previous.device);
    devices = devices.filter((device) => device !== previous.device);
    leader = await settle(devices, previous.id);
    expect(leader.epoch).toBeGreaterThan(previous.epoch);
  }
  expect(browser.pageErrors).toEqual([]);
}, 120_000);

test("the README's room keeps its seat after its host closes and after everyone reloads", async () => {
  const site = await openSite(new URL('readme-app.ts', import.meta.url));
  onTestFinished(() => site.close());
  const browser = await ChromiumFixture.launch(site.origin, 'app');
  onTestFinished(() => browser.close());
  const content = `${await bundleSnippet('joinRoom(')}\nconsole.log('bought');`;
  const rendered = (device: Page) => device.evaluate('app.leaders.at(-1)');
  const host = await browser.openDevice();
  await host.addScriptTag({ content, type: 'module' });
  await expect.poll(() => workOn(host), EVENTUALLY).toEqual(['bought']);
  const seats = await rendered(host);
  expect(seats).toEqual({ sold: { A1: expect.any(String) } });

  const expectTaken = async (device: Page) => {
    await device.addScriptTag({ content, type: 'module' });
    await expect.poll(() => browser.pageErrors, EVENTUALLY).toEqual(['Seat taken']);
    browser.pageErrors.length = 0;
    expect(await rendered(device)).toEqual(seats);
  };
  const guest = await browser.openDevice();
  await expectTaken(guest);
  await host.close();
  await browser.load(guest);
  await expectTaken(guest);
}, 120_000);
