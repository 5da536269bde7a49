import type { RequestListener } from 'node:http';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import type { TestTab } from '../../../../../test-support/browsers/browser.ts';
import * as chromium from '../../../../../test-support/browsers/chromium.ts';
import { EVENTUALLY } from '../../../../../test-support/browsers/chromium-fixture.ts';
import * as firefox from '../../../../../test-support/browsers/firefox.ts';
import * as webkit from '../../../../../test-support/browsers/webkit.ts';
import { BOARDS, buildRoutedApp, serve } from './routed-app.ts';

declare function go(to: string | number): void;

const [FIRST, SECOND] = BOARDS;
const ANY_ROOM = expect.stringMatching(/^#room=[\w-]{43}$/);

let app: RequestListener;
beforeAll(async () => {
  app = await buildRoutedApp();
});

test.each([
  { name: 'Chromium', launch: chromium.launch, isOld: false },
  { name: 'Firefox without the Navigation API', launch: firefox.launch, isOld: true },
  { name: 'WebKit', launch: webkit.launch, isOld: false },
])(
  'R40f: the link is the room in apps with a login and a router, in $name',
  { timeout: 150_000 },
  async ({ launch, isOld }) => {
    const { origin, server, stop } = await serve(app);
    const browser = await launch();
    onTestFinished(() => browser.close());
    const tab = await browser.open(`${origin}/board${FIRST}`, { isVisible: true });
    await tab.evaluate((server) => sessionStorage.setItem('server', server), server);
    if (isOld) await tab.evaluate(() => sessionStorage.setItem('isOldBrowser', 'yes'));

    const page = drive(tab);
    await logIn(page);
    await visitVueRouter(page);
    await visitHashRouter(page);
    await changeBoards(page);
    await stop();
    await changeBoardsOffline(page);
  },
);

type Page = ReturnType<typeof drive>;

/** The invitation survives the login. A bid then tells the first board from the others. */
async function logIn({ click, shows }: Page) {
  await click('form button');
  await shows('Bid 1', { hash: FIRST, loads: 1 });
  await click('button');
  await shows('Bid 2 saved', { hash: FIRST, loads: 1 });
}

async function visitVueRouter({ click, enter, go, read, shows }: Page) {
  await enter('/vue/board');
  await shows('In', { hash: ANY_ROOM, loads: 2 });
  const { hash } = await read();

  // An anchor and a query keep the link.
  await click('#anchor');
  await shows(hash, { hash, loads: 2, isScrolled: true });
  await go('/board?row=2');
  await shows(hash, { hash, loads: 2, search: '?row=2' });

  // The router rewrites an entry as it leaves. After a reload, only that entry knows the room.
  await go(`/help${FIRST}`);
  await shows('Help', { hash: FIRST, loads: 3 });
  await go(-1);
  await shows(hash, { hash, loads: 3 });
}

async function visitHashRouter({ click, enter, shows }: Page) {
  await enter('/hash#/board');
  await shows('Bid 1', { hash: expect.stringMatching(/^#\/board#room=.{43}$/), loads: 4 });
  await click('#board0');
  await shows('Bid 2', { hash: `#/board${FIRST}`, loads: 4 });
}

async function changeBoards({ click, enter, go, shows }: Page) {
  const loads = 5;

  // A truncated link is an error until the whole one is pasted.
  await enter(`/board${FIRST.slice(0, -5)}`);
  await shows('the link was truncated', { hash: FIRST.slice(0, -5), loads });
  await enter(`/board${FIRST}`);
  await shows('Bid 2', { hash: FIRST, loads });

  // An anchor and a query keep the room, and other routes keep their fragments.
  await click('#anchor');
  await shows('Bid 2', { hash: FIRST, loads, isScrolled: true });
  await go('/board?row=2');
  await shows('Bid 2', { hash: FIRST, loads, search: '?row=2' });
  await go('/boards#faq');
  await shows('Your boards', { hash: '#faq', loads });

  await click('#board1');
  await shows('Bid 1', { hash: SECOND, loads });
  await click('button');
  await shows('Bid 2 saved', { hash: SECOND, loads });

  // A mounted route follows a "New room" button, Back and Forward, and keeps a last-moment bid.
  await click('button', '#new');
  await shows('Bid 1', { hash: ANY_ROOM, loads });
  await go(-1);
  await shows('Bid 3 saved', { hash: SECOND, loads });
  await go(1);
  await shows('Bid 1', { hash: ANY_ROOM, loads });
}

async function changeBoardsOffline({ click, go, shows }: Page) {
  const loads = 5;

  // A new board waits for its server, and must not hold up the saved ones.
  await go('/boards');
  await shows('Your boards', { hash: '', loads });
  await go('/board');
  await shows('Joining…', { hash: ANY_ROOM, loads });

  await click('#board0');
  await shows('Bid 2', { hash: FIRST, loads });
  await click('#board1');
  await shows('Bid 3', { hash: SECOND, loads });
  await click('button', '#board0');
  await shows('Bid 2', { hash: FIRST, loads });
  await go(-1);
  await shows('Bid 4', { hash: SECOND, loads });
  await go(1);
  await shows('Bid 2', { hash: FIRST, loads });
}

/** Acts from a timer, because a script whose page unloads never returns to the driver. */
function drive(tab: TestTab) {
  const read = () =>
    tab.evaluate(() => ({
      text: document.querySelector('main')?.textContent,
      hash: location.hash,
      search: location.search,
      isScrolled: scrollY > 0,
      loads: Number(sessionStorage.getItem('loads')),
    }));

  return {
    read,
    click: (...selectors: string[]) =>
      tab.evaluate((selectors) => {
        setTimeout(() => {
          for (const selector of selectors) document.querySelector<HTMLElement>(selector)?.click();
        });
      }, selectors),
    enter: (url: string) => tab.evaluate((url) => void setTimeout(() => location.assign(url)), url),
    go: (to: string | number) => tab.evaluate((to) => void setTimeout(() => go(to)), to),
    shows: (text: string, page: Partial<Awaited<ReturnType<typeof read>>>) =>
      expect.poll(read, EVENTUALLY).toMatchObject({ text: expect.stringContaining(text), ...page }),
  };
}
