// Imitates two conditions of Apple's devices in Chromium.
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { EVENTUALLY } from '../../../../../test-support/browsers/chromium-fixture.ts';
import type { PlatformPage } from './page.ts';
import { setUpPages } from './set-up.ts';

declare const page: PlatformPage;
declare const events: unknown[];
declare const emitEvent: (event: string, cursor: string) => void;

const browser = await setUpPages();

const pollEvents = (tab: Page) => expect.poll(() => tab.evaluate(() => events), EVENTUALLY);

describe('a page in Lockdown Mode', () => {
  async function open(): Promise<Page> {
    const tab = await browser.open();
    await tab.evaluate(() => {
      Reflect.deleteProperty(globalThis, 'indexedDB');
      Reflect.deleteProperty(Navigator.prototype, 'locks');
    });
    return tab;
  }

  it('B9d: shares a resource with its other tabs, and says what it lacks', async () => {
    const whoRuns = (tab: Page, name: string) =>
      tab.evaluate((name) => {
        const resource = page.shared('who', () => ({ name: () => name }), { keyed: false });
        resource.listen(() => undefined);
        return resource.api.name();
      }, name);
    const [first, second] = [await open(), await open()];
    expect([await whoRuns(first, 'first'), await whoRuns(second, 'second')]).toEqual([
      'first',
      'first',
    ]);

    const warnings = (await first.evaluate(() => page.warnings)).join('\n');
    expect(warnings).toMatch(/no-web-locks.*Lockdown Mode/);
    expect(warnings).not.toMatch(/HTTPS|server rendering|not defined/);

    await first.close();
    expect(await whoRuns(second, 'second')).toBe('second');
  });

  it('B9d: runs a job and a room, and says that the room is not saved', async () => {
    const tab = await open();
    const { value, warnings } = await tab.evaluate(async () => {
      const node = await page.join({ cluster: await page.browserKey() });
      await new Promise((resolve) => void node.leadership.lead(resolve));
      const room = await page.room();
      await room.actions.add('text');
      return { value: room.value, warnings: page.warnings.join('\n') };
    });

    expect(value).toEqual(['text']);
    expect(warnings).toContain('the state is not saved');
    expect(warnings).toContain('temporary user');
  });
});

describe.each([
  ['for a moment', 100],
  ['permanently', Infinity],
])('a page whose MessagePorts lose their messages %s', (_, ms) => {
  const silencePorts = (tab: Page) =>
    tab.evaluate((ms) => {
      const { postMessage } = MessagePort.prototype;
      let silentUntil: number | undefined;
      MessagePort.prototype.postMessage = function (message: unknown) {
        silentUntil ??= performance.now() + ms;
        if (performance.now() > silentUntil) postMessage.call(this, message);
      };
    }, ms);

  it("B12: settles a room's calls", async () => {
    const tab = await browser.open();
    const room = await tab.evaluateHandle(() => page.room());
    await silencePorts(tab);

    await room.evaluate((room) => {
      Object.assign(globalThis, { events: [] });
      void room.actions.add('text').then(() => events.push(...room.value));
    });
    await pollEvents(tab).toEqual(['text']);
  });

  it("B12: delivers a feed's events", async () => {
    const listen = () => {
      Object.assign(globalThis, { events: [] });
      const feed = page.sharedFeed(
        'events',
        ({ emit }) => {
          Object.assign(globalThis, { emitEvent: emit });
        },
        { keyed: false },
      );
      feed.listen((event) => events.push(event), { onGap: () => '0' });
    };
    const leader = await browser.open();
    await leader.evaluate(listen);
    await leader.waitForFunction(() => 'emitEvent' in globalThis);
    const follower = await browser.open();
    await follower.evaluate(listen);
    await leader.evaluate(() => emitEvent('a', '1'));
    await pollEvents(follower).toEqual(['a']);

    await Promise.all([leader, follower].map(silencePorts));
    const burst = Array.from({ length: 200 }, (_, index) => `b${index}`);
    await leader.evaluate(async (burst) => {
      // Events in quick succession are batched until the next task.
      for (const event of burst) {
        emitEvent(event, event);
        await new Promise((resolve) => setTimeout(resolve));
      }
    }, burst);
    for (const tab of [leader, follower]) await pollEvents(tab).toEqual(['a', ...burst]);
  });
});
