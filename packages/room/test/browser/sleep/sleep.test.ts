import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import {
  EVENTUALLY,
  hang,
  setUpChromium,
  setUpSignaling,
} from '../../../../../test-support/browsers/chromium-fixture.ts';

const openTab = setUpChromium(new URL('page.ts', import.meta.url));
const signalingUrl = setUpSignaling();

const eventually = (tab: Page, expression: string) =>
  expect.poll(() => tab.evaluate(expression), EVENTUALLY);

test('R12a: a guest who wakes up offline and clicks does not rewind the room', async () => {
  const tabs: Page[] = [];
  for (const device of ['host', 'listener', 'sleeper']) {
    const tab = await openTab(device);
    await tab.evaluate(`app.join(${JSON.stringify(signalingUrl())})`);
    await eventually(tab, 'room.online.length').toBe(tabs.push(tab));
  }
  const [host, listener, sleeper] = tabs as [Page, Page, Page];
  await host.evaluate('room.actions.advance(4000)');
  await eventually(sleeper, 'room.value.turn').toBeGreaterThanOrEqual(2);

  await sleeper.evaluate('app.setOffline(true)');
  const wake = await hang(sleeper);
  const turn = await listener.evaluate<number>('room.value.turn');
  await eventually(listener, 'room.value.turn').toBeGreaterThanOrEqual(turn + 4);
  await wake();
  await sleeper.evaluate('room.actions.raise()');
  expect(await sleeper.evaluate('room.status')).toBe('provisional');

  await sleeper.evaluate('app.setOffline(false)');
  for (const tab of tabs)
    await eventually(tab, '[room.value.hands, room.status]').toEqual([1, 'connected']);
  const turns = await listener.evaluate<number[]>('app.turns');
  expect(turns).toEqual(turns.toSorted((a, b) => a - b));
}, 120_000);
