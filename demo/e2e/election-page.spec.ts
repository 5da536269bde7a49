import { readFileSync } from 'node:fs';
import { test as base, expect, type Page } from '@playwright/test';
import { type DemoServer, startDemo } from '../server.mjs';
import { expectAccessible } from './accessibility.ts';

declare global {
  /** Every sentence that the page has shown, because some last for only a few seconds. */
  var sentences: string[];
  var peerConnections: RTCPeerConnection[];
  var sockets: WebSocket[];
}

// Each test has its own server, because one of them stops its signaling.
const test = base.extend<{ demo: DemoServer }>({
  demo: async ({ context }, use) => {
    const errors: Error[] = [];
    context.on('weberror', (error) => errors.push(error.error()));
    await context.addInitScript(record);
    const demo = await startDemo({ port: 0 });
    await use(demo);
    await demo.close();
    expect(errors).toEqual([]);
  },
});

for (const [election, outcome] of [
  ['Oldest', /is back and follows (\w+), because a restarted member is the youngest/],
  ['Highest id', /(\w+) is back and leads again/],
] as const) {
  test(`${election}: a survivor continues after a crash, and the old leader returns`, async ({
    page,
    demo,
  }) => {
    await open(page, demo, election);
    await press(page, 'Crash the leader');

    const [successor, epoch, victim] = await said(
      page,
      /(\w+) took over in epoch (\d+), .* after (\w+) crashed/,
    );
    const log = await logOf(page);
    const first = log.findIndex((row) => row.member === successor && row.epoch === Number(epoch));
    expect(log[first - 1]?.member).toBe(victim);
    expect(log[first - 1]?.epoch).toBeLessThan(Number(epoch));

    const [leader] = await said(page, outcome);
    expect(leader).toBe(election === 'Oldest' ? successor : victim);
    await expectOnlyWriter(page, leader);
  });
}

test('a split runs two jobs, and the larger side keeps its leader', async ({ page, demo }) => {
  await open(page, demo);
  await press(page, 'Split the network');

  const [old, successor] = await said(page, /Split brain: (\w+) and (\w+) are running/);
  await expect(page.locator('#links .cut')).toHaveCount(6);
  await expect(page.locator('#members [data-role=leader]', { hasText: `${old}` })).toContainText(
    'by 3',
  );
  await expect(page.locator('#log .stale').nth(1)).toContainText(`${old},`);
  await expect(page.locator('#log .written').first()).toContainText(`${successor},`);

  await press(page, 'Heal the network');
  expect(await said(page, /everyone follows (\w+), the leader of the larger side/)).toEqual([
    successor,
  ]);
  await expectOnlyWriter(page, successor);

  const source = readFileSync(new URL('../src/election/job.ts', import.meta.url), 'utf8');
  expect(await page.locator('pre').textContent()).toBe(source.trim());
  await expectAccessible(page);
});

test('a quorum prevents split brain, but not a paused leader’s late write', async ({
  page,
  demo,
}) => {
  await open(page, demo, 'Quorum');
  await press(page, 'Split the network');

  const order = await said(page, /(\w+) stopped [\d.]+ s before (\w+) started/);
  expect((await logOf(page)).slice(-2).map(({ member }) => member)).toEqual(order);
  await press(page, 'Heal the network');
  await expect(page.locator('#totals')).toHaveText('0 stale, 0 rejected');

  await press(page, 'Pause the leader');
  const [member, epoch] = await said(page, /(\w+)’s write from epoch (\d+) got in/);
  expect(await logOf(page)).toContainEqual({ member, epoch: Number(epoch), outcome: 'stale' });
});

test('a fence rejects a paused leader’s late write', async ({ page, demo }) => {
  await page.setViewportSize({ width: 360, height: 640 });
  await open(page, demo, 'Fence');
  await press(page, 'Pause the leader');
  const top = () => page.locator('#faults').evaluate((faults: HTMLElement) => faults.offsetTop);
  const before = await top();

  const [member, epoch] = await said(page, /the fence rejected (\w+)’s write from epoch (\d+)/);
  expect(await logOf(page)).toContainEqual({ member, epoch: Number(epoch), outcome: 'rejected' });
  await expect(page.locator('#totals')).toHaveText('0 stale, 1 rejected');
  await expect(page.locator('#lanes .rejected')).toHaveCount(1);

  // On a phone, the sentence is in sight whenever the buttons are, and does not move them.
  await page.locator('#faults').evaluate((faults) => faults.scrollIntoView(false));
  await expect(page.locator('.news')).toBeInViewport({ ratio: 0.99 });
  expect(await top()).toBe(before);
});

test('mashing the controls during a split leaves one cluster, and a second page has its own', async ({
  page,
  context,
  demo,
}) => {
  await open(page, demo);
  await press(page, 'Split the network');
  await page.evaluate(async () => {
    const controls = [...document.querySelectorAll<HTMLElement>('input, button')];
    // The slower round interrupts clusters while they are connecting.
    for (const delayMs of [20, 350]) {
      for (const control of controls) {
        control.click();
        await new Promise((resolve) => setTimeout(resolve, delayMs));
      }
    }
  });
  await page.getByLabel('Oldest').check();

  const second = await context.newPage();
  await open(second, demo);
  for (const each of [page, second]) {
    await expect(each.locator('#links .up')).toHaveCount(10);
    // Both ends of each link are in the page.
    await expect.poll(() => each.evaluate(countOpen)).toEqual({ peerConnections: 20, sockets: 5 });
  }
});

test('the page says when signaling or WebRTC is unavailable, and recovers', async ({
  page,
  demo,
}) => {
  await demo.stopSignaling();
  await open(page, demo);
  await expect(page.getByRole('status')).toContainText('server is not responding');
  demo.startSignaling();
  await expect(page.getByRole('status')).toContainText('runs the job');

  await page.addInitScript(() => Reflect.deleteProperty(globalThis, 'RTCPeerConnection'));
  // Back also reloads the page.
  const choices = ['Quorum', 'Fence'].map((name) => page.getByLabel(name, { exact: true }));
  for (const choice of choices) await choice.check();
  await page.reload();
  for (const choice of choices) await expect(choice).toBeChecked();
  await expect(page.getByRole('status')).toContainText('WebRTC is turned off or missing');
});

async function open(page: Page, demo: DemoServer, choice = 'Oldest'): Promise<void> {
  await page.goto(`http://localhost:${demo.port}/election.html`);
  await page.getByLabel(choice, { exact: true }).check();
}

/** Waits until the cluster has recovered from the last fault, because that enables the buttons. */
function press(page: Page, name: string): Promise<void> {
  return page.getByRole('button', { name }).click();
}

/** Waits for a sentence, and returns the pattern's groups. */
async function said(page: Page, pattern: RegExp): Promise<string[]> {
  const read = () => page.evaluate(() => sentences.join('\n'));
  await expect.poll(read, { intervals: [200] }).toMatch(pattern);
  return pattern.exec(await read())?.slice(1) ?? [];
}

/** Returns the visible rows, oldest first. */
function logOf(page: Page) {
  return page.locator('#log li').evaluateAll((items) =>
    items.reverse().map(({ textContent, className }) => {
      const [, member, epoch] = /(\w+), epoch (\d+)/.exec(textContent) ?? [];
      return { member, epoch: Number(epoch), outcome: className };
    }),
  );
}

/** A row counts more than one write only if no other member has written in between. */
async function expectOnlyWriter(page: Page, member: string | undefined): Promise<void> {
  await expect(page.locator('#log li').first()).toHaveText(new RegExp(`^${member}, .* writes$`));
}

/** Runs in the page. */
function record(): void {
  globalThis.sentences = [];
  new MutationObserver(() => {
    const sentence = document.getElementById('headline')?.textContent;
    if (sentence && sentence !== sentences.at(-1)) sentences.push(sentence);
  }).observe(document, { childList: true, subtree: true });

  globalThis.peerConnections = [];
  globalThis.RTCPeerConnection &&= class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      peerConnections.push(this);
    }
  };

  globalThis.sockets = [];
  globalThis.WebSocket = class extends WebSocket {
    constructor(url: string | URL, protocols?: string | string[]) {
      super(url, protocols);
      sockets.push(this);
    }
  };
}

/** Runs in the page. */
function countOpen() {
  return {
    peerConnections: peerConnections.filter((one) => one.signalingState !== 'closed').length,
    sockets: sockets.filter(({ readyState }) => readyState !== WebSocket.CLOSED).length,
  };
}
