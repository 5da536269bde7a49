import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import {
  EVENTUALLY,
  setUpChromium,
  setUpSignaling,
} from '../../../../../test-support/browsers/chromium-fixture.ts';
import type { SiblingsApp } from './page.ts';

declare const app: SiblingsApp;

const open = setUpChromium(new URL('page.ts', import.meta.url));
const signaling = setUpSignaling();

/** Waits until all tabs have direct links to each other, and these numbers of peer connections. */
function untilConnections(tabs: readonly Page[], counts: readonly number[]): Promise<void> {
  const direct = tabs.length - 1;
  return expect
    .poll(() => Promise.all(tabs.map((tab) => tab.evaluate(() => app.look()))), EVENTUALLY)
    .toEqual(counts.map((connections) => ({ connections, direct, unreachable: 0 })));
}

it('W21: only another user or browser gets a peer connection', async () => {
  const enter = async (user: string, profile: string) => {
    const tab = await open(profile);
    await tab.evaluate((options) => app.joinRoom(options), { signaling: signaling(), user });
    return tab;
  };
  const tabs = [await enter('ada', 'laptop'), await enter('ada', 'laptop')];
  await untilConnections(tabs, [0, 0]);
  tabs.push(await enter('bob', 'laptop'), await enter('ada', 'phone'));
  await untilConnections(tabs, [2, 2, 3, 3]);
});

it('W21: tabs that signaling introduces first close their link, with nested and wrapped transports', async () => {
  const tabs = [await open(), await open()];
  for (const tab of tabs) await tab.evaluate((url) => app.joinWithoutChannel(url), signaling());
  await untilConnections(tabs, [1, 1]);
  for (const tab of tabs) await tab.evaluate(() => app.startChannel());
  await untilConnections(tabs, [0, 0]);
});
