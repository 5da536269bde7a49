import { beforeAll, expect, onTestFinished, test } from 'vitest';
import type { TestTab } from '../../../../../test-support/browsers/browser.ts';
import * as chromium from '../../../../../test-support/browsers/chromium.ts';
import { EVENTUALLY } from '../../../../../test-support/browsers/chromium-fixture.ts';
import * as firefox from '../../../../../test-support/browsers/firefox.ts';
import * as webkit from '../../../../../test-support/browsers/webkit.ts';
import { createSecret } from '../../../src/index.ts';
import { openRoutedApp } from './routed-app.ts';

declare const router: { navigate(to: string | number): void };

let origin: string;
beforeAll(async () => {
  const app = await openRoutedApp();
  origin = app.origin;
  return app.close;
});

test.each([
  { name: 'Chromium', launch: chromium.launch, isOld: false },
  { name: 'Firefox without the Navigation API', launch: firefox.launch, isOld: true },
  { name: 'WebKit', launch: webkit.launch, isOld: false },
])(
  'R40: the link is the room in an app with a login, a router and lazy routes, in $name',
  { timeout: 150_000 },
  async ({ launch, isOld }) => {
    const browser = await launch();
    onTestFinished(() => browser.close());
    const [first, second] = [`#${createSecret()}`, `#${createSecret()}`];
    const tab = await browser.open(`${origin}/cinema${first}`, { isVisible: true });
    if (isOld) await tab.evaluate(() => sessionStorage.setItem('isOldBrowser', 'yes'));
    const { click, go, shows } = drive(tab);

    // The invitation survives the login, and two lazy routes import the room together.
    await click('form button');
    await shows('Sold: nothing', { hash: first, loads: 1 });
    await click('button');
    await shows('Sold: A1', { hash: first, loads: 1 });

    // Other routes and queries need no reload.
    await go('/help#faq');
    await shows('Help', { hash: '#faq', loads: 1 });
    await go('/cinema?row=2');
    await shows('Sold: A1', { hash: first, loads: 1 });

    // A module's room stays open on another route, which then links to another invitation.
    await go('/help');
    await shows('Help', { hash: '', loads: 1 });
    await go(`/cinema${second}`);
    await shows('Sold: nothing', { hash: second, loads: 2 });

    // A mounted useRoom() follows a "New room" link, Back, Forward and a change of its path.
    await go(`/auction${second}`);
    await shows('Bid 1', { hash: second, loads: 2 });
    await click('button');
    await shows('Bid 2', { hash: second, loads: 2 });
    const third = await tab.evaluate(() => document.querySelector('a')?.hash ?? '');
    await click('#new');
    await shows('Bid 1', { hash: third, loads: 3 });
    await go(-1);
    await shows('Bid 2', { hash: second, loads: 4 });
    await go(1);
    await shows('Bid 1', { hash: third, loads: 5 });
    await go(`/auction/list${second}`);
    await shows('Bid 2', { hash: second, loads: 6 });
    await go(-1);
    await shows('Bid 1', { hash: third, loads: 7 });

    // A plain link to a lazy route starts a room, whose secret belongs on that route's address.
    await tab.evaluate(() => void setTimeout(() => location.assign('/help')));
    await shows('Help', { hash: '', loads: 8 });
    await go('/cinema');
    await shows('Sold: nothing', { hash: expect.stringMatching(/^#.{43}$/), loads: 8 });
  },
);

/** Acts from a timer, because a script whose page unloads never returns to the driver. */
function drive(tab: TestTab) {
  const read = () =>
    tab.evaluate(() => ({
      text: document.querySelector('main')?.textContent,
      hash: location.hash,
      loads: Number(sessionStorage.getItem('loads')),
    }));

  return {
    click: (selector: string) =>
      tab.evaluate((selector) => {
        setTimeout(() => document.querySelector<HTMLElement>(selector)?.click());
      }, selector),
    go: (to: string | number) =>
      tab.evaluate((to) => void setTimeout(() => router.navigate(to)), to),
    shows: (text: string, page: { hash: string; loads: number }) =>
      expect.poll(read, EVENTUALLY).toEqual({ text: expect.stringContaining(text), ...page }),
  };
}
