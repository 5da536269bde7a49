import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, it } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
} from '../../../../../test-support/browsers/chromium-fixture.ts';
import { openSite } from '../../../../../test-support/site.ts';
import { createSecret } from '../../../src/index.ts';
import type { LogoutPage, Visit } from './page.ts';

declare const page: LogoutPage;

let browser: ChromiumFixture;

beforeAll(async () => {
  const site = await openSite(new URL('page.ts', import.meta.url));
  site.startSignaling({ authorize: ({ token }) => token === 'valid' });
  browser = await ChromiumFixture.launch(site.origin);
  return () => browser.close().then(() => site.close());
});

const add = (tab: Page, item: string) => tab.evaluate((given) => page.add(given), item);
const valueIn = (tab: Page) => tab.evaluate(() => page.value());

/**
 * Returns a function that opens tabs in a new room, all on one new computer unless it names a
 * device.
 */
function createRoom(options: Visit) {
  const cluster = crypto.randomUUID();
  return async (visit: Visit, device = 'computer'): Promise<Page> => {
    const tab = await browser.open(undefined, `${cluster} ${device}`);
    await tab.evaluate((given) => page.join(given), { cluster, ...options, ...visit });
    return tab;
  };
}

describe.each([
  ['without a secret', {}],
  ['with a secret', { secret: createSecret() }],
])('a shared computer, in a room %s', (_, options) => {
  afterAll(() => browser.closeTabs());

  // These run together, because a page that is refused waits 13 s before it starts alone.
  it.concurrent.for([
    ['Eve', 'closed', { user: 'eve' }],
    ['Eve', 'open', { user: 'eve' }],
    ['a page without a user', 'open', {}],
  ] as const)(
    "R27a, R27b: %s is refused, and cannot read or write through Ada's %s tab",
    async ([, state, who], { expect }) => {
      const enter = createRoom(options);
      const bob = await enter({ user: 'bob' }, 'phone');
      const ada = await enter({ user: 'ada' });
      await add(ada, 'ada');
      if (state === 'closed') await ada.close();
      const eve = await enter({ ...who, token: 'junk' });
      await add(eve, 'eve');
      expect(await valueIn(eve)).toEqual(['eve']);
      await eve.close();
      await add(await enter({ user: 'ada' }), 'again');
      await expect.poll(() => valueIn(bob), EVENTUALLY).toEqual(['ada', 'again']);
    },
  );

  it.concurrent.for([
    ['two users meet if the server admits both', 'eve', 'valid'],
    ["one user's tabs meet without the server", 'ada', 'junk'],
  ] as const)('R27b: %s', async ([, user, token], { expect }) => {
    const enter = createRoom(options);
    const first = await enter({ user: 'ada', token });
    await add(await enter({ user, token }), 'hello');
    await expect.poll(() => valueIn(first), EVENTUALLY).toEqual(['hello']);
    expect(await first.evaluate(() => page.memberCount())).toBe(2);
  });
});
