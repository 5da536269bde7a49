import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import {
  EVENTUALLY,
  setUpChromium,
  setUpSignaling,
} from '../../../../../../test-support/browsers/chromium-fixture.ts';
import type { App, Room } from './merge-app.ts';

declare const app: App;
declare const room: Room;

const openTab = setUpChromium(new URL('./merge-app.ts', import.meta.url));
const signalingUrl = setUpSignaling();

async function enter(id: string, nodeCount: number | null): Promise<Page> {
  const tab = await openTab(id);
  const args = [id, signalingUrl(), nodeCount] as const;
  await tab.evaluate(async (values) => void (await app.enter(...values)), args);
  return tab;
}

const statusOf = (tab: Page) => expect.poll(() => tab.evaluate(() => room.status()), EVENTUALLY);

it.each([
  { rule: 'the larger side', nodeCount: null, winner: 'host' },
  { rule: 'the tiebreaker', nodeCount: 9, winner: 'loner' },
])(
  'E16, E20: $rule decides a merge over WebRTC',
  { timeout: 120_000 },
  async ({ nodeCount, winner }) => {
    const host = await enter('host', null);
    const guest = await enter('guest', null);
    const loner = await enter('loner', nodeCount);
    await statusOf(loner).toMatchObject({ leader: 'host' });

    await loner.evaluate(() => app.disconnect());
    await statusOf(loner).toMatchObject({ leader: 'loner' });
    await guest.evaluate(() => room.api.set('host'));
    await loner.evaluate(() => room.api.set('loner'));
    await loner.evaluate(() => app.reconnect());

    for (const tab of [host, guest, loner]) {
      const side = tab === loner ? 'loner' : 'host';
      const lost = side === winner ? [] : [side];
      await statusOf(tab).toEqual({ leader: winner, topic: winner, lost });
    }
  },
);
