import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { ChromiumFixture } from '../../../../test-support/browsers/chromium-fixture.ts';
import type { Baseline } from '../../../../test-support/in-page/baseline.ts';
import type { Site } from '../../../../test-support/site.ts';
import type { TestPage } from './app/main.ts';
import { type Editor, eventually, Meeting } from './meeting.ts';
import { serveApp } from './serve-app.ts';

declare const page: TestPage;
declare const baseline: Baseline;

describe('tabs of one browser', () => {
  let server: Site;
  let chromium: ChromiumFixture;
  let meeting: Meeting<Editor>;

  beforeAll(async () => {
    server = await serveApp();
    chromium = await ChromiumFixture.launch(server.origin);
  });

  afterAll(async () => {
    await chromium.close();
    await server.close();
  });

  afterEach(async () => {
    await chromium.closeTabs();
    expect(chromium.pageErrors.splice(0)).toEqual([]);
  });

  /** Opens tabs concurrently and returns them by name. */
  async function open(...names: readonly string[]): Promise<Map<string, Page>> {
    meeting = new Meeting();
    const tabs = await Promise.all(names.map(() => chromium.open()));
    const opened = names.map((name, at) => [name, tabs[at] as Page] as const);
    await Promise.all(opened.map(([name, tab]) => meeting.enter(name, tab)));
    await meeting.share([]);
    return new Map(opened);
  }

  /** Writes in every tab and waits for convergence. */
  async function writeAll(what: string): Promise<void> {
    const pieceOf = (name: string) => `<${what}-${name}>`;
    await Promise.all(meeting.names.map((name) => meeting.write(name, pieceOf(name))));
    await meeting.share(meeting.names.map(pieceOf));
  }

  /** Stops tracking the leader and returns its tab. */
  async function loseLeader(tabs: ReadonlyMap<string, Page>): Promise<Page> {
    const name = await meeting.leader();
    meeting.lose(name);
    return tabs.get(name) as Page;
  }

  async function crash(tab: Page): Promise<void> {
    const crashed = new Promise((resolve) => tab.once('crash', resolve));
    const session = await tab.context().newCDPSession(tab);
    void session.send('Page.crash').catch(() => undefined);
    await crashed;
  }

  it('B5, Y2, Y3: twelve tabs opened together share the text and all cursors', async () => {
    const tabs = await open(...Array.from({ length: 12 }, (_, at) => `t${at}`));
    await writeAll('crowd');
    await meeting.shareCursors();
    const texts = await Promise.all([...tabs.values()].map((tab) => tab.evaluate(() => page.text)));
    expect(new Set(texts).size).toBe(1);
  });

  it('Y2, Y3: closing the leader loses no edits or cursors', async () => {
    const leader = await loseLeader(await open('one', 'two', 'three'));
    await leader.evaluate(() => page.write('<last>'));
    await leader.close({ runBeforeUnload: true });
    await writeAll('after');
    await meeting.share(['<last>']);
    await meeting.shareCursors();
  });

  it('B8, Y2, Y3: a leader crash loses no edits or cursors', async () => {
    await crash(await loseLeader(await open('one', 'two', 'three')));
    await writeAll('after');
    await meeting.shareCursors();
  });

  it('Y9: a leader that disconnects catches up on reconnect', async () => {
    const leader = await loseLeader(await open('one', 'two', 'three'));
    await leader.evaluate(() => page.disconnect());
    await leader.evaluate(() => page.write('<offline>'));
    await writeAll('online');
    await meeting.shareCursors();
    const pieces = ['<offline>', ...meeting.names.map((name) => `<online-${name}>`)];
    for (const editor of meeting.editors.values())
      expect(await editor.evaluate(() => page.text, null)).not.toContain('<offline>');
    expect(await leader.evaluate(() => `${page.status} ${page.text}`)).toBe(
      'disconnected <offline>',
    );
    await leader.evaluate(() => page.connect());
    meeting.editors.set('back', leader);
    await meeting.share(pieces);
  });

  it('Y2: a tab that reloads gets the text from another tab', async () => {
    const tab = (await open('one', 'two')).get('one') as Page;
    await writeAll('kept');
    await tab.reload();
    await chromium.untilLoaded(tab);
    await meeting.enter('one', tab);
    await meeting.share(['<kept-one>', '<kept-two>']);
  });

  it('Y8: an edit made while the page unloads reaches other tabs', async () => {
    const leader = await loseLeader(await open('one', 'two'));
    await leader.evaluate(() => {
      page.bye = '<bye>';
    });
    await leader.close({ runBeforeUnload: true });
    await meeting.share(['<bye>']);
  });

  it('B2, Y2: starting a download affects neither leadership nor syncing', async () => {
    const tabs = await open('one', 'two');
    const leader = await meeting.leader();
    const logs = () =>
      Promise.all([...tabs.values()].map((tab) => tab.evaluate(() => String(page.log))));
    const before = await logs();
    for (const tab of tabs.values()) {
      for (const link of ['#download', '#attachment']) {
        const download = tab.waitForEvent('download');
        await tab.click(link);
        await (await download).delete();
      }
    }
    await writeAll('then');
    expect(await meeting.leader()).toBe(leader);
    expect(await logs()).toEqual(before);
  });

  it('B4, Y2: a duplicated tab is a separate member, and both can edit', async () => {
    meeting = new Meeting();
    const tab = await chromium.open();
    await meeting.enter('one', tab, { isKeyed: true });
    // A popup inherits a copy of sessionStorage, just like a duplicated tab.
    const opening = tab.waitForEvent('popup');
    await tab.evaluate(() => void window.open(location.href));
    const copy = await opening;
    chromium.watch(copy);
    await chromium.untilLoaded(copy);
    expect(await copy.evaluate(() => sessionStorage.length)).toBe(1);
    await meeting.enter('copy', copy, { isKeyed: true });
    await writeAll('both');
    expect(await copy.evaluate(() => page.memberCount)).toBe(2);
    expect(await copy.evaluate(() => page.id)).not.toBe(await tab.evaluate(() => page.id));
  });

  it('B5, Y2: a worker can open the document and lead', async () => {
    const tab = (await open('tab')).get('tab') as Page;
    const host = await chromium.open();
    const starting = host.waitForEvent('worker');
    await host.evaluate(() => void new Worker('/main.js'));
    await meeting.enter('worker', await starting);
    expect(await meeting.leader()).toBe('tab');
    await writeAll('with');
    await meeting.write('tab', '<last>');
    meeting.lose('tab');
    await tab.close({ runBeforeUnload: true });
    expect(await meeting.leader()).toBe('worker');
    await meeting.enter('late', await chromium.open());
    await writeAll('after');
    await meeting.share(['<last>']);
  });

  it('E13, Y2: a worker keeps leadership while its non-candidate page hangs', async () => {
    meeting = new Meeting();
    const [host, tab] = [await chromium.open(), await chromium.open()];
    const starting = host.waitForEvent('worker');
    await host.evaluate(() => void new Worker('/main.js'));
    await meeting.enter('page', host, { candidate: false });
    await meeting.enter('worker', await starting);
    expect(await meeting.leader()).toBe('worker');
    await meeting.enter('tab', tab);
    const hanging = host.evaluate(() => page.hang(8_000, '<page>'));
    await meeting.write('tab', '<tab>');
    await meeting.share(['<tab>'], ['tab', 'worker']);
    expect(await hanging).toBe(false);
    await meeting.share(['<tab>', '<page>']);
    expect(await meeting.leader()).toBe('worker');
  });

  it('B9, Y2: tabs share a document in an insecure context without Web Locks', async () => {
    meeting = new Meeting();
    const tabs = new Map<string, Page>();
    for (const name of ['one', 'two']) {
      const tab = await chromium.open(server.insecureOrigin);
      tabs.set(name, tab);
      expect(await tab.evaluate(() => isSecureContext)).toBe(false);
      await meeting.enter(name, tab);
      expect(await meeting.leader()).toBe('one');
    }
    await writeAll('both');
    await (await loseLeader(tabs)).close({ runBeforeUnload: true });
    await writeAll('alone');
  });

  it('B5, Y8: fifty joins and leaves leak nothing', async () => {
    meeting = new Meeting();
    const tabs = [await chromium.open(), await chromium.open()];
    for (const tab of tabs) await tab.evaluate(() => page.countPlatform());
    const counts = () => Promise.all(tabs.map((tab) => tab.evaluate(() => baseline.counts())));
    const round = async (what: string) => {
      await Promise.all(tabs.map((tab, at) => meeting.enter(`t${at}`, tab)));
      await Promise.all(tabs.map((tab) => tab.evaluate(() => page.useWorker())));
      await writeAll(what);
      const during = await counts();
      await Promise.all(tabs.map((tab) => tab.evaluate(() => page.leave())));
      return during;
    };
    const before = await counts();
    const during = await round('0');
    // Make sure that every counter measures something, except that a provider opens no socket.
    for (const what of Object.keys(before[0] ?? {})) {
      expect(
        during.some((counted, at) => (counted[what] ?? 0) > (before[at]?.[what] ?? 0)),
        what,
      ).toBe(what !== 'sockets');
    }
    for (let at = 1; at < 25; at += 1) await round(`${at}`);
    await eventually(counts, before, 'what the pages have');
  });
});
