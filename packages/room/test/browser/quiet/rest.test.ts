import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { setUpChromium } from '../../../../../test-support/browsers/chromium-fixture.ts';
import { DECLARE_CINEMA, startCinema } from './server.ts';

const open = setUpChromium(new URL('rest-page.ts', import.meta.url));

/** The default deadline is well below the time in which a keepalive would reveal anything. */
function untilAll(tabs: Page[], script: string, expected: unknown, timeout = 5000) {
  return expect
    .poll(() => Promise.all(tabs.map((tab) => tab.evaluate(script))), { timeout, interval: 250 })
    .toEqual(tabs.map(() => expected));
}

test('M26: sibling tabs rest, and still notice a call and a tab that closes', {
  timeout: 120_000,
}, async (context) => {
  const { url } = await startCinema(context);
  async function enter(cluster: string) {
    const tab = await open();
    await tab.evaluate(`(async () => {
      ${DECLARE_CINEMA}
      globalThis.room = await joinRoom({ ...cinema, cluster: '${cluster}', server: '${url}' });
      await room.ready();
    })()`);
    return tab;
  }
  // A call ends the rest, so the tab closes in a second room.
  const [caller, ...readers] = [await enter('call'), await enter('call'), await enter('call')];
  const [closing, ...staying] = [await enter('close'), await enter('close'), await enter('close')];
  const tabs = [caller, ...readers, closing, ...staying];
  // Tabs that are awake ping each other at least every 10 s.
  await untilAll(tabs, 'app.hasRestedFor(11_000)', true, 70_000);
  await untilAll(tabs, '[app.hasPosted(), room.status, room.node.members.length]', [
    true,
    'connected',
    4,
  ]);

  await caller.evaluate("room.actions.buy('A1', { final: true })");
  await untilAll([caller, ...readers], 'Object.keys(room.value.sold)', ['A1']);

  await closing.close();
  await untilAll(staying, '[room.status, room.node.members.length]', ['connected', 3]);
});
