// What the documents' work costs, counted in transactions, rows and reports.
import { describe, expect, it, vi } from 'vitest';
import { Client as ServiceClient } from '../../../core/src/features/service/client/client.ts';
import { Copies } from '../../src/documents/tab/copies.ts';
import { listOf, numbered, storedText } from './helpers.ts';
import { SimulatedBrowser } from './simulated-browser.ts';

/** Every page has `a` open, and the user types in the last. */
async function startTyping(pageCount: number) {
  const browser = new SimulatedBrowser();
  const { sim } = browser;
  const pages = await browser.addReady(pageCount);
  const documents = pages.map((page) => page.open('a'));
  await sim.runUntil(() => pages.every(({ snapshot }) => snapshot.statusOf('a') === 'synced'));
  await sim.run(1000);

  async function type(count: number, everyMs = 150): Promise<void> {
    for (let index = 0; index < count; index++) {
      pages.at(-1).write(documents.at(-1), 'x');
      await sim.run(everyMs);
    }
  }
  return { browser, sim, disk: browser.disk, pages, type };
}

/** The server has `count` documents, and a page is about to download them. */
async function startDownloading(count: number) {
  const browser = new SimulatedBrowser();
  const names = numbered(count);
  for (const name of names) browser.server.document(name).getText().insert(0, name);
  const [page] = await browser.addReady(1);
  await browser.sim.run(1000);
  const list = () => browser.settle(page.notes.keepOffline(listOf(names)));
  return { browser, sim: browser.sim, disk: browser.disk, page, names, list };
}

describe('Y93: steady typing', () => {
  it('costs little more than a transaction for each keystroke, and few reports', async () => {
    const { browser, sim, disk, pages, type } = await startTyping(4);
    const reports = vi.spyOn(Copies.prototype, 'onReport');
    disk.transactionCount = 0;
    await type(50);
    expect(pages.map(({ snapshot }) => snapshot.notUploaded)).toEqual(Array(4).fill(['a']));
    expect(disk.rows('edits').length).toBeLessThan(12);

    await sim.run(1000);
    expect(disk.transactionCount).toBeLessThan(50 * 1.5);
    expect(reports.mock.calls.length / pages.length).toBeLessThan(50 / 2);
    expect(pages.map(({ snapshot }) => snapshot.statusOf('a'))).toEqual(Array(4).fill('synced'));
    expect([storedText(browser, 'a'), disk.rows('edits')]).toEqual(['x'.repeat(50), []]);
  });

  it('makes no call in the tab that leads', async () => {
    const { browser, type } = await startTyping(1);
    const calls = vi.spyOn(ServiceClient.prototype, 'call');
    await type(5);
    expect(calls).not.toHaveBeenCalled();
    expect(browser.server.text('a')).toBe('xxxxx');
  });

  it.each([1, 2, 7, 8])('Y78: is not written back right after %i keystrokes', async (count) => {
    const { browser, sim, disk, type } = await startTyping(2);
    await type(count);
    await sim.run(150);
    browser.goOffline();
    await browser.clearSiteData();
    await sim.run(20_000);
    expect(disk.storedBytes).toBe(0);
  });

  it("does not keep a colleague's edits off the disk", async () => {
    const { browser, type } = await startTyping(1);
    await type(1);
    browser.server.document('a').getText().insert(0, 'milk');
    await type(2, 100);
    expect(storedText(browser, 'a')).toContain('milk');
  });

  it('leaves nothing listed after the leader hangs in the middle of it', async () => {
    const { browser, sim, disk, pages, type } = await startTyping(3);
    await type(4);
    browser.suspend(pages[0], 'pause');
    await type(40);
    browser.suspend(pages[0], 'resume');
    await type(4);
    await sim.run(5000);
    expect(pages.map(({ snapshot }) => snapshot.statusOf('a'))).toEqual(Array(3).fill('synced'));
    expect([browser.server.text('a').length, disk.rows('edits')]).toEqual([48, []]);
  });
});

describe('Y94: downloads', () => {
  it('share the transactions in which they write', async () => {
    const { browser, sim, disk, page, names, list } = await startDownloading(100);
    await list();
    disk.transactionCount = 0;
    await sim.runUntil(() => page.snapshot.notDownloaded.length === 0);
    expect(disk.transactionCount).toBeLessThan(3 * names.length);
    expect(names.map((name) => storedText(browser, name))).toEqual(names);
  });

  it('are stored beside one that does not fit, which alone is reported', async () => {
    const { browser, sim, disk, page, names, list } = await startDownloading(12);
    browser.server.document('d1').getText().insert(0, 'x'.repeat(2000));
    disk.roomBytes = 1000;
    await list();
    await sim.run(900);
    expect(page.snapshot.notDownloaded).toEqual(['d1']);
    expect(page.snapshot.storageError).toContain('QuotaExceededError');
    expect(disk.rows('copies')).toHaveLength(names.length - 1);

    disk.roomBytes = Infinity;
    await sim.runUntil(() => page.snapshot.notDownloaded.length === 0);
    expect(storedText(browser, 'd1')).toHaveLength(2002);
  });

  it.each([60, 120, 180, 240])('leave nothing if site data is cleared after %i ms', async (ms) => {
    const { browser, sim, disk, list } = await startDownloading(40);
    await list();
    await sim.run(ms);
    await browser.clearSiteData();
    await sim.run(20_000);
    expect([disk.storedBytes, disk.rows('versions')]).toEqual([0, []]);
  });

  it.each([0, 60, 120])('do not bring back a document that is removed after %i ms', async (ms) => {
    const { browser, sim, page, list } = await startDownloading(8);
    await list();
    await sim.run(ms);
    await browser.settle(page.notes.remove('d1'));
    await sim.run(20_000);
    expect([...(await browser.settle(page.notes.listCopies())).keys()]).not.toContain('d1');
  });
});

describe('a download reads the disk first, so', () => {
  it('Y79: a document that was removed on a full disk, and listed again, can be edited', async () => {
    const { browser, sim, disk, page, list } = await startDownloading(1);
    await list();
    await sim.run(2000);
    disk.isFull = true;
    await browser.settle(page.notes.remove('d0'));
    disk.isFull = false;

    browser.goOffline();
    await list();
    const document = page.open('d0');
    await sim.run(1000);
    page.write(document, 'milk');
    browser.goOnline();
    await sim.runUntil(() => browser.server.text('d0').includes('milk'));
  });

  it("Y85: an older release's copy reaches a server that was restored", async () => {
    const { browser, sim, page: old } = await startDownloading(1);
    const restore = browser.server.backUp();
    browser.release = 1;
    const [next] = await browser.addReady(1);
    await sim.run(1000);
    old.jot('d0', '!');
    await sim.run(2000);
    browser.end(old);
    restore();

    await browser.settle(next.notes.keepOffline({ d0: 1 }));
    await sim.run(5000);
    expect(browser.server.text('d0')).toContain('!');
  });
});

describe('Y95: a long list', () => {
  /** Returns the names of documents that the disk has as listed and downloaded. */
  function seedList({ disk }: SimulatedBrowser, count: number): string[] {
    const [tables] = disk.databases.values();
    const names = numbered(count).map((name) => `old-${name}`);
    for (const name of names) {
      tables.get('listed').set(JSON.stringify([name]), { key: name, value: 1 });
      tables.get('versions').set(JSON.stringify([name, '0']), { key: [name, 0], value: 1 });
    }
    return names;
  }

  it('is seldom read, but a change that nobody announced is found', async () => {
    const { browser, sim, disk, page } = await startDownloading(1);
    await browser.settle(page.notes.keepOffline(listOf(seedList(browser, 2000))));

    const [tables] = disk.databases.values();
    tables.get('listed').set('["d0"]', { key: 'd0', value: 1 });
    disk.rowCount = 0;
    await sim.run(90_000);
    expect(disk.rowCount).toBe(0);
    await sim.runUntil(() => storedText(browser, 'd0') === 'd0', { withinMs: 30_000 });
  });

  it('does not bring back a document that another release has removed', async () => {
    const { browser, sim, page, names } = await startDownloading(8);
    browser.release = 1;
    const [next] = await browser.addReady(1);
    browser.goOffline();
    await browser.settle(page.notes.keepOffline(listOf([...seedList(browser, 1000), ...names])));
    await browser.settle(next.notes.remove('d7'));

    await sim.run(15_000);
    browser.goOnline();
    await sim.run(5000);
    expect([storedText(browser, 'd6'), storedText(browser, 'd7')]).toEqual(['d6', '']);
  });
});
