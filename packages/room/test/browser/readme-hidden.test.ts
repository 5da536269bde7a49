// Runs the README's blocks in tabs that are really hidden and throttled, as a leader's usually is.
// The stories run together, because they spend most of their time waiting.
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { WebSocketServer } from 'ws';
import { launchChromium, type Tab } from '../../../../test-support/browsers/lifecycle-chromium.ts';
import { openSite } from '../../../../test-support/site.ts';
import { bundleSnippet, jobAmongDevices, readme } from './readme-snippets.ts';

/** For this long, a tab that falls silent is taken for a locked phone, and replaced sooner (M22). */
const RECENTLY_HIDDEN_MS = 30_000;
/** A failover takes 3 or 4 s. A throttled timer would delay it by up to a minute. */
const PROMPTLY = { timeout: 15_000, interval: 100 };

const site = await openSite(new URL('readme-app.ts', import.meta.url));
site.startSignaling();
const browser = await launchChromium();

afterAll(async () => {
  // Each page's first check fails, which is reported as uncaught (J11).
  const uncaught = browser.pageErrors.filter((error) => !error.includes('Cannot check mail'));
  await browser.close();
  await site.close();
  expect(uncaught).toEqual([]);
});

/** Opens a tab in a new profile or beside another, and runs `snippet` once it is throttled. */
async function startHidden(snippet: string, { url = site.origin, beside }: Place = {}) {
  const tab = await browser.open(url, beside);
  await tab.tick();
  await tab.hide();
  await tab.untilThrottled();
  await run(tab, snippet);
  return tab;
}

interface Place {
  readonly url?: string;
  readonly beside?: Tab;
}

async function run(tab: Tab, snippet: string): Promise<void> {
  const content = await bundleSnippet(`${snippet}\napp.hasStarted = true;`, site.signaling);
  await tab.page.addScriptTag({ content, type: 'module' });
  await vi.waitUntil(() => tab.page.evaluate('app.hasStarted'), { timeout: 30_000 });
}

const workOn = (tab: Tab) => tab.page.evaluate('app.work') as Promise<string[]>;
const renderedOn = (tab: Tab) => tab.page.evaluate('app.rendered') as Promise<unknown[]>;
const click = (tab: Tab) => tab.page.evaluate('document.onclick()');

describe.concurrent('the README in hidden tabs', { timeout: 180_000 }, () => {
  const job = readme('leadership.lead(').replace('sleep(30_000)', 'sleep(500)');
  const hasLeader = 'await leadership.waitForLeader();';

  async function expectFailover(leader: Tab, followers: readonly Tab[]): Promise<void> {
    const countChecks = async (tab: Tab) => (await workOn(tab)).length;
    expect(await Promise.all(followers.map(countChecks))).toEqual(followers.map(() => 0));

    await leader.stop();
    await vi.waitFor(async () => {
      const counts = await Promise.all(followers.map(countChecks));
      // Ten checks are a chain of timers that is long enough to be throttled.
      expect(counts.filter((count) => count > 0)).toHaveLength(1);
      expect(Math.max(...counts)).toBeGreaterThan(10);
    }, PROMPTLY);
  }

  test('B3, J1: the job among tabs keeps its pace, and leaves a tab that hangs', async () => {
    const leader = await startHidden(job + hasLeader);
    const follower = await startHidden(job + hasLeader, { beside: leader });
    await expectFailover(leader, [follower]);
  });

  test('B3, J1: the job among devices keeps its pace, and leaves a device that hangs', async () => {
    const snippet = jobAmongDevices(job) + hasLeader;
    const leader = await startHidden(snippet);
    const url = (await leader.page.evaluate('location.href')) as string;
    const followers = await Promise.all([
      startHidden(snippet, { url }),
      startHidden(snippet, { url }),
    ]);
    await sleep(RECENTLY_HIDDEN_MS);
    await expectFailover(leader, followers);
  });

  test('B3: the chat reconnects, and leaves a tab that hangs', async ({ onTestFinished }) => {
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
    onTestFinished(() => server.close());
    await once(server, 'listening');
    let connections = 0;
    server.on('connection', (socket) => {
      socket.send(`greeting ${++connections}`);
      socket.on('message', (text) => socket.send(String(text)));
    });

    const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const snippet = readme("shared('chat'")
      .replace('wss://example.com', url)
      .replace('declare const userId: string;', "const userId = 'ada';");
    const leader = await startHidden(snippet);
    const follower = await startHidden(snippet, { beside: leader });
    const untilShown = (text: string) =>
      vi.waitFor(async () => expect((await renderedOn(follower)).at(-1)).toBe(text), PROMPTLY);

    await click(follower);
    await untilShown('Hello');
    for (const socket of server.clients) socket.terminate();
    await untilShown('greeting 2');
    await leader.stop();
    await untilShown('greeting 3');
    await click(follower);
    await untilShown('Hello');
  });

  test('B3, R21: the room outlives a host that hangs, and then a reload', async () => {
    const snippet = `${readme('joinRoom(')}\napp.room = room;`;
    const host = await startHidden(snippet);
    const url = (await host.page.evaluate('location.href')) as string;
    const [guest, other] = await Promise.all([
      startHidden(snippet, { url }),
      startHidden(snippet, { url }),
    ]);
    const seats = { sold: { A1: await guest.page.evaluate('app.room.user') } };
    const untilSold = (tab: Tab) =>
      vi.waitFor(
        async () => expect(await tab.page.evaluate('app.room.value')).toEqual(seats),
        PROMPTLY,
      );
    await sleep(RECENTLY_HIDDEN_MS);

    await host.stop();
    await guest.page.evaluate('void document.onclick()');
    await untilSold(other);
    await untilSold(guest);

    await other.close();
    await guest.page.reload();
    await run(guest, snippet);
    await untilSold(guest);
    expect(await guest.page.evaluate('[document.hidden, app.room.user]')).toEqual([
      true,
      seats.sold.A1,
    ]);
  });
});
