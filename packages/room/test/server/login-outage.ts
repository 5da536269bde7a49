// Which page runs the job while tokens cannot be renewed.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { combine } from '@doyen/core';
import { broadcastChannel } from '@doyen/core/transport';
import { type TestContext, test } from 'vitest';
import { type Site, SOON, type StartSite } from './site.ts';

const EVENTUALLY = { timeout: 45_000, interval: 100 };
/** Long enough for a permission to expire, and for the server to answer the page. */
const SETTLING_MS = 10_000;
/** A page that has lost everyone elects itself only once it has evicted the leader. */
const ELECTING_MS = 20_000;
/** Long enough for a page and the server, if each has elected itself, to find that out. */
const MERGING_MS = 3000;

type Login = 'working' | 'failing' | 'hanging' | 'throwing on the server' | { delayMs: number };

/** A page with a job, whose permissions last a second. */
async function openPage(site: Pick<Site, 'visit'>, id: string, { hasJob = true, ...options } = {}) {
  const page = { login: 'working' as Login, isRunning: false, starts: 0 };
  const room = await site.visit(id, {
    ...options,
    async token() {
      const { login } = page;
      if (login === 'failing') throw new Error('Failed to fetch');
      if (login === 'hanging') await new Promise(() => undefined);
      if (typeof login === 'object') await sleep(login.delayMs);
      return login === 'throwing on the server' ? 'throw' : 'brief';
    },
  });

  if (hasJob) {
    void room.node.leadership.lead(({ signal }) => {
      page.isRunning = true;
      page.starts += 1;
      signal.onabort = () => (page.isRunning = false);
    });
  }
  return Object.assign(page, { room });
}

type Page = Awaited<ReturnType<typeof openPage>>;

const runningOf = (pages: Page[]) => pages.filter(({ isRunning }) => isRunning);

/**
 * Waits until a room's first page keeps running its job, and counts its starts from there. It can
 * elect itself beside a server that is slow to open the room. Their merge then restarts the job,
 * which a test would blame on the outage.
 */
async function settleJob({ expect }: TestContext, first: Page): Promise<void> {
  async function hasSettled(): Promise<boolean> {
    const { isRunning, starts } = first;
    if (!isRunning) return false;
    await sleep(MERGING_MS);
    return first.isRunning && first.starts === starts;
  }

  await expect.poll(hasSettled, EVENTUALLY).toBe(true);
  first.starts = 1;
}

/** Waits until exactly one page runs the job, checks that it stays so, and returns that page. */
async function expectOneJob({ expect }: TestContext, pages: Page[]): Promise<Page> {
  await expect.poll(() => runningOf(pages).length, EVENTUALLY).toBe(1);
  const summary = () => pages.map(({ isRunning, starts }) => [isRunning, starts]);
  const before = summary();
  await sleep(5000);
  expect(summary()).toEqual(before);
  return runningOf(pages)[0] as Page;
}

async function setLogin(pages: Page[], login: Login): Promise<void> {
  for (const page of pages) page.login = login;
  await sleep(SETTLING_MS);
}

export function loginOutageTests(start: StartSite): void {
  async function openPages(context: TestContext, ids: string[]) {
    const site = await start(context);
    const pages: Page[] = [];
    for (const id of ids) {
      const page = await openPage(site, id);
      if (pages.length === 0) await settleJob(context, page);
      pages.push(page);
    }
    await context.expect.poll(() => runningOf(pages).length, EVENTUALLY).toBe(1);
    return { site, pages, runner: runningOf(pages)[0] as Page };
  }

  for (const login of ['failing', 'hanging', 'throwing on the server'] as const) {
    test(`D53: one job runs while every login is ${login}, and afterward`, async (context) => {
      const { pages, runner } = await openPages(context, ['ann', 'bob', 'cy']);
      await setLogin(pages, login);
      await sleep(ELECTING_MS);
      context.expect(await expectOneJob(context, pages)).toBe(runner);
      context.expect(pages.map(({ starts }) => starts).sort()).toEqual([0, 0, 1]);

      await setLogin(pages, 'working');
      for (const { room } of pages) {
        await context.expect.poll(() => room.online.length, EVENTUALLY).toBe(3);
      }
      await expectOneJob(context, pages);
    });
  }

  test('D53: the job of a user who signs out moves to a page that is still in', async (context) => {
    const { pages, runner } = await openPages(context, ['ann', 'bob']);
    await setLogin([runner], 'failing');
    context.expect(await expectOneJob(context, pages)).not.toBe(runner);
  });

  test('D53: a user who is out alone gives way to a newcomer, even after a deploy', async (context) => {
    const { site, pages, runner } = await openPages(context, ['ann']);
    await setLogin([runner], 'failing');
    await site.deploy();
    pages.push(await openPage(site, 'bob'));
    await sleep(SETTLING_MS);
    context.expect(await expectOneJob(context, pages)).not.toBe(runner);
  });

  test('D53: the last page out keeps the job, and passes it on when it closes', async (context) => {
    const { pages, runner: first } = await openPages(context, ['ann', 'bob']);
    await setLogin([first], 'failing');
    const last = await expectOneJob(context, pages);
    await setLogin([last], 'failing');
    context.expect([first.isRunning, last.isRunning, last.starts]).toEqual([false, true, 1]);

    await last.room.leave();
    context.expect(await expectOneJob(context, pages)).toBe(first);
  });

  test('D53: a page that stands by runs its job once the server is gone too', async (context) => {
    const { site, pages, runner: first } = await openPages(context, ['ann', 'bob']);
    await setLogin([first], 'failing');
    const last = await expectOneJob(context, pages);
    await site.kill();
    await last.room.leave();
    context.expect(await expectOneJob(context, pages)).toBe(first);
  });

  test('D53: a sole job goes on, beside pages without one, and the room closes', async (context) => {
    const { expect } = context;
    const { site, runner } = await openPages(context, ['ann']);
    const reader = await openPage(site, 'bob', { hasJob: false });
    await setLogin([runner], 'failing');
    await setLogin([reader], 'failing');
    await expect.poll(() => site.ask('timers'), SOON).toBe(0);
    expect([runner.isRunning, runner.starts]).toEqual([true, 1]);
  });

  test('D53: tabs of one browser run one job, whichever is out first', async (context) => {
    const site = await start(context);
    const name = crypto.randomUUID();
    const wrapTransport = (transport) => combine(broadcastChannel({ name }), transport);
    const tabs: Page[] = [];
    for (const id of ['a', 'b']) {
      const tab = await openPage(site, id, { user: 'ann', wrapTransport });
      if (tabs.length === 0) await settleJob(context, tab);
      tabs.push(tab);
    }
    const runner = await expectOneJob(context, tabs);

    await setLogin([runner], 'failing');
    await setLogin(tabs, 'failing');
    await sleep(ELECTING_MS);
    context.expect([runningOf(tabs), runner.starts]).toEqual([[runner], 1]);
    await runner.room.leave();
    await expectOneJob(context, tabs);
  });

  // Whether a slow leader keeps its job beside other pages depends on when each is in the room.
  // Those stories need a controlled clock, and are in slow-renewal.io.test.ts.
  for (const [who, ids, delayMs] of [
    ['a sole page', ['ann'], 7000],
    ['another page', ['ann', 'bob'], 2300],
  ] as const) {
    test(`D53a: a slow renewal by ${who} does not restart the job`, async (context) => {
      const { pages, runner } = await openPages(context, [...ids]);
      const slow = who === 'another page' ? pages.filter((page) => page !== runner) : pages;
      await setLogin(slow, { delayMs });
      await setLogin(slow, 'working');
      context.expect(runningOf(pages)).toEqual([runner]);
      context
        .expect(pages.map(({ starts }) => starts))
        .toEqual(pages.map((page) => +(page === runner)));
    });
  }

  test('D53b: a client that has not been in the room learns nothing, and stops no job', async (context) => {
    const { site, pages, runner } = await openPages(context, ['ann']);
    async function inquire(fields: object) {
      const inquiry = { v: 1, pass: 'guess', instance: '!', isRunning: true, ...fields };
      const { socket } = await site.intrude([JSON.stringify(inquiry)]);
      return String(await once(socket, 'close'));
    }

    context.expect(await inquire({})).toBe('1000,run the job');
    context.expect(await inquire({ pass: 1 })).toBe('4400,invalid ticket');
    await setLogin(pages, 'failing');
    context.expect(await inquire({})).toBe('1000,run the job');
    context.expect(await expectOneJob(context, pages)).toBe(runner);
  });
}
