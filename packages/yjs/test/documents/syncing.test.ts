import { describe, expect, it, vi } from 'vitest';
import * as Y from 'yjs';
import { runAs } from '../virtual-platform.ts';
import { listOf, numbered } from './helpers.ts';
import { type Page, SimulatedBrowser, textOf } from './simulated-browser.ts';
import { KINDS } from './simulated-server.ts';

describe.each(KINDS)('with %s', (kind) => {
  it('Y70, Y71: tabs see each other offline, and a closed document is uploaded once', async () => {
    const browser = new SimulatedBrowser(kind);
    const { sim, server } = browser;
    browser.goOffline();
    const [first, second] = await browser.addReady(2);
    const [one, other] = [first.open('a'), second.open('a')];
    second.write(other, '<milk>');
    expect(second.snapshot.statusOf('a')).toBe('not-uploaded');
    await sim.runUntil(() => textOf(one) === '<milk>');
    expect(first.snapshot.notUploaded).toEqual(['a']);

    first.close(one);
    second.close(other);
    await sim.run(60_000);
    browser.goOnline();
    await sim.runUntil(() => server.text('a') === '<milk>', { withinMs: 1000 });
    await sim.runUntil(() => second.snapshot.statusOf('a') === 'synced', { withinMs: 2000 });
    expect(server.frames.filter(({ text }) => text.includes('<milk>'))).toHaveLength(1);
    expect(browser.disk.rows('edits')).toEqual([]);
    // After an empty answer, y-websocket's server gets time to load the document (Y84).
    expect(browser.providers.size).toBe(kind.startsWith('hocuspocus') ? 0 : 1);

    await sim.run(11_000);
    expect([browser.providers.size, browser.network.open]).toEqual([0, []]);
  });

  it('Y71: a deletion stays listed until the server has it', async () => {
    const browser = new SimulatedBrowser(kind);
    const { sim, server, network } = browser;
    server.document('a').getText().insert(0, 'milk');
    const [page] = await browser.addReady(1);
    const { doc } = page.open('a');
    await sim.runUntil(() => page.snapshot.statusOf('a') === 'synced');

    network.state = 'silent';
    runAs(page.id, () => doc.getText().delete(0, 4));
    await sim.run(20_000);
    expect(page.snapshot.statusOf('a')).toBe('not-uploaded');
    network.state = 'up';
    network.drop();
    await sim.runUntil(() => page.snapshot.statusOf('a') === 'synced');
    expect(server.text('a')).toBe('');
  });

  it('Y72: downloads follow uploads, four at a time, and again for a new version', async () => {
    const browser = new SimulatedBrowser(kind);
    const { sim, server } = browser;
    const names = numbered(20);
    for (const name of [...names, 'zebra']) server.document(name).getText().insert(0, name);
    browser.goOffline();
    const [page] = await browser.addReady(1);
    await browser.settle(page.notes.keepOffline(listOf(names)));
    expect(page.snapshot.notDownloaded).toHaveLength(20);
    page.jot('zebra', 'new');
    await sim.run(1000);

    browser.goOnline();
    let most = 0;
    await sim.runUntil(() => {
      most = Math.max(most, browser.providers.size);
      return page.snapshot.notDownloaded.length + page.snapshot.notUploaded.length === 0;
    });
    expect([most, server.attempts[0], server.attempts.length]).toEqual([4, 'zebra', 21]);

    server.document('d3').getText().insert(0, 'newer ');
    await browser.settle(page.notes.keepOffline({ ...listOf(names), d3: 2 }));
    await sim.runUntil(() => page.snapshot.notDownloaded.length === 0);
    expect(server.attempts.slice(21)).toEqual(['d3']);

    browser.goOffline();
    browser.end(page);
    const document = browser.add().open('d3');
    await browser.settle(document.whenLoaded);
    expect(textOf(document)).toBe('newer d3');
  });

  it.each(['deny', 'read'] as const)(
    'Y73: a document under the verdict %s is reported, retried with backoff, and recovers',
    async (verdict) => {
      const browser = new SimulatedBrowser(kind);
      const { sim, server } = browser;
      server.verdicts.set('a', verdict);
      const [page] = await browser.addReady(1);
      page.open('b');
      page.write(page.open('a'), 'milk');
      await sim.runUntil(() => page.snapshot.statusOf('a') === 'refused', { withinMs: 5000 });

      await sim.run(300_000);
      expect(server.attempts.filter((name) => name === 'a').length).toBeLessThan(15);
      expect(page.snapshot).toMatchObject({ refused: ['a'], notUploaded: ['a'] });
      expect(page.snapshot.statusOf('b')).toBe('synced');

      server.verdicts.clear();
      await sim.runUntil(() => page.snapshot.statusOf('a') === 'synced', { withinMs: 65_000 });
      expect(server.text('a')).toBe('milk');
    },
  );

  it('Y73: a reader without edits is synced', async () => {
    const browser = new SimulatedBrowser(kind);
    browser.server.verdicts.set('a', 'read');
    const [page] = await browser.addReady(1);
    const document = page.open('a');
    await browser.sim.run(10_000);
    browser.server.document('a').getText().insert(0, 'news');
    await browser.sim.run(10_000);
    expect([textOf(document), page.snapshot.statusOf('a')]).toEqual(['news', 'synced']);
  });

  it("Y73a, Y74: another user's login gets no edit, and few attempts", async () => {
    const browser = new SimulatedBrowser(kind);
    const { sim, server } = browser;
    browser.goOffline();
    const [page] = await browser.addReady(1);
    for (const name of numbered(100)) page.jot(name, '<secret>');
    await sim.run(2000);

    browser.login = 'bob';
    browser.goOnline();
    await sim.run(60_000);
    expect(server.attempts.length).toBeLessThan(100);
    expect(server.frames.filter(({ text }) => text.includes('<secret>'))).toEqual([]);

    browser.login = 'ann';
    page.notes.reopen();
    await sim.runUntil(() => page.snapshot.notUploaded.length === 0);
    expect(page.snapshot.refused).toEqual([]);
  });

  it('Y75: cursors pass between tabs and the server, and survive a failover', async () => {
    const browser = new SimulatedBrowser(kind);
    const pages = await browser.addReady(3);
    const documents = pages.map((page) => page.open('a'));
    for (const [index, { awareness }] of documents.entries()) awareness.setLocalState({ index });
    const seenBy = ({ awareness }) => [...awareness.getStates().values()].map(({ index }) => index);
    await browser.sim.run(1000);
    expect(seenBy(documents[2]).sort()).toEqual([0, 1, 2]);

    browser.end(pages[0]);
    await browser.sim.run(1000);
    expect(seenBy(documents[2]).sort()).toEqual([1, 2]);
    expect(seenBy(browser.server.live('a')).sort()).toEqual([1, 2]);
  });
});

it('Y71a: a tab that opens beside a hung leader uploads within 4.5 s', async () => {
  const browser = new SimulatedBrowser();
  const [leader] = await browser.addReady(1);
  browser.suspend(leader, 'pause');
  browser.add().jot('a', 'milk');
  await browser.sim.runUntil(() => browser.server.text('a') === 'milk', { withinMs: 4500 });
});

it('Y71a: an edit that builds on what a crashed leader never stored is uploaded', async () => {
  const browser = new SimulatedBrowser();
  const { sim, disk, server } = browser;
  browser.goOffline();
  const [leader, other] = await browser.addReady(2);
  const [first, second] = [leader.open('a'), other.open('a')];
  await sim.run(1000);

  disk.isFull = true;
  leader.write(first, 'one ');
  await sim.run(100);
  browser.end(leader, { isCrash: true });
  disk.isFull = false;
  other.write(second, 'two');
  await sim.run(1000);
  browser.end(other);

  browser.add();
  browser.goOnline();
  await sim.runUntil(() => server.text('a') === 'one two');
});

it('Y71a: so is that of a closed document, whose own row has fit on the disk', async () => {
  const browser = new SimulatedBrowser();
  const { sim, disk, server } = browser;
  browser.goOffline();
  const [leader, other] = await browser.addReady(2);
  const [first, second] = [leader.open('a'), other.open('a')];
  await sim.run(1000);

  disk.roomBytes = 100;
  leader.write(first, 'x'.repeat(200));
  await sim.run(100);
  other.write(second, 'two');
  other.close(second);
  await sim.run(1000);
  browser.end(leader, { isCrash: true });

  browser.goOnline();
  await sim.runUntil(() => server.text('a').endsWith('xtwo'));
});

it('Y71a: the leader finds the edit of a tab that never reached it', async () => {
  const browser = new SimulatedBrowser();
  await browser.addReady(1);
  const page = browser.add();
  page.jot('a', 'milk');
  await browser.sim.runUntil(() => browser.disk.rows('edits').length > 0);
  browser.end(page);
  await browser.sim.runUntil(() => browser.server.text('a') === 'milk', { withinMs: 11_000 });
});

it('Y72: documents that the server never answers give way to the others', async () => {
  const browser = new SimulatedBrowser('y-websocket');
  const { server } = browser;
  const serve = server.serve.bind(server);
  server.serve = (end) => /\/d[0-3]\?/.test(end.url) || serve(end);
  const [page] = await browser.addReady(1);
  await browser.settle(page.notes.keepOffline(listOf(numbered(8))));
  await browser.sim.runUntil(() => page.snapshot.notDownloaded.length === 4, { withinMs: 21_000 });
});

it('Y73: a server that shuts down refuses nothing', async () => {
  const browser = new SimulatedBrowser();
  const [page] = await browser.addReady(1);
  const refused = new Set<string>();
  page.notes.subscribe((snapshot) => snapshot.refused.map((name) => refused.add(name)));
  page.open('a');

  for (let restarts = 0; restarts < 3; restarts++) {
    await browser.sim.runUntil(() => page.snapshot.statusOf('a') === 'synced');
    browser.server.closeDocuments();
    await browser.sim.run(50);
    browser.goOffline();
    await browser.sim.run(5000);
    expect(page.snapshot.statusOf('a')).toBe('connecting');
    browser.goOnline({ hasEvent: false });
  }
  expect([...refused]).toEqual([]);
});

it('Y73: a message that is too big for the server counts as a refusal', async () => {
  const browser = new SimulatedBrowser('y-websocket');
  const { server, sim } = browser;
  const serve = server.serve.bind(server);
  server.serve = (end) => {
    const emit = end.emit.bind(end);
    serve(end);
    end.emit = (type, data) => (data?.length > 1000 ? end.close(1009) : emit(type, data)) ?? true;
  };
  const [page] = await browser.addReady(1);
  page.jot('a', 'x'.repeat(2000));
  await sim.run(120_000);
  expect(page.snapshot.statusOf('a')).toBe('refused');
  expect(server.attempts.length).toBeLessThan(12);
});

it('Y76: a throwing listener or subscriber is reported, and stops nothing', async () => {
  const browser = new SimulatedBrowser();
  const [page] = await browser.addReady(1);
  const document = page.open('a');
  const error = new Error('Oops');
  const fail = () => {
    throw error;
  };
  document.doc.on('update', fail);
  document.doc.getText().observe(fail);
  page.notes.subscribe(({ notUploaded }) => notUploaded.length > 0 && fail());

  page.write(document, 'one ');
  await browser.sim.run(1000);
  page.write(document, 'two');
  await browser.sim.run(1000);
  expect(browser.server.text('a')).toBe('one two');
  expect(new Set(browser.errors.splice(0))).toEqual(new Set([error]));
});

it('Y76a: tabs see each other while the factory throws, and another tab takes over', async () => {
  const browser = new SimulatedBrowser();
  const broken = () => {
    throw new Error('No token store');
  };
  browser.wrapFactory = (factory, page) => (page === 't1' ? broken : factory);
  const [first, second] = await browser.addReady(2);
  const [one, other] = [first.open('a'), second.open('a')];
  first.write(one, 'milk');
  await browser.sim.run(500);
  expect([textOf(other), String(browser.errors[0])]).toEqual(['milk', 'Error: No token store']);

  await browser.sim.runUntil(() => browser.server.text('a') === 'milk');
  expect(browser.errors.splice(0).length).toBeLessThan(25);
});

it('Y77: a full disk is reported, and its edits are uploaded, and stored later', async () => {
  const browser = new SimulatedBrowser();
  const { sim, disk, server } = browser;
  const [leader, page] = await browser.addReady(2);
  browser.goOffline();
  disk.isFull = true;
  page.jot('a', 'milk');
  await sim.run(1000);
  browser.end(leader, { isCrash: true });
  await sim.run(1000);
  expect(page.snapshot.storageError).toContain('QuotaExceededError');
  expect(page.snapshot.notUploaded).toEqual(['a']);

  browser.goOnline();
  await sim.runUntil(() => page.snapshot.notUploaded.length === 0);
  expect(server.text('a')).toBe('milk');
  disk.isFull = false;
  await sim.runUntil(() => page.snapshot.storageError === undefined, { withinMs: 11_000 });
  expect(disk.rows('copies')).toHaveLength(1);
});

it('Y77: a disk that cannot be read is retried with backoff, and its edits stay listed', async () => {
  const browser = new SimulatedBrowser();
  const { sim, disk, server } = browser;
  browser.goOffline();
  const [page] = await browser.addReady(1);
  for (const name of numbered(6)) page.jot(name, 'milk');
  await sim.run(1000);

  disk.isUnreadable = true;
  browser.goOnline();
  await sim.run(60_000);
  expect(page.snapshot.storageError).toContain('UnknownError');
  expect(page.snapshot.notUploaded).toEqual(numbered(6).filter((name) => !server.text(name)));
  await expect(browser.settle(page.notes.forget())).rejects.toMatchObject({ code: 'save-failed' });

  disk.isUnreadable = false;
  await sim.run(75_000);
  expect(page.snapshot).toMatchObject({ notUploaded: [], storageError: undefined });
});

it('Y78: cleared site data is written again only for an edit or an accepted login', async () => {
  const browser = new SimulatedBrowser();
  const { sim, disk, server } = browser;
  const [page, other] = await browser.addReady(2);
  const document = page.open('a');
  other.open('a');
  page.write(document, 'one ');
  await sim.run(1000);

  browser.login = '';
  await browser.clearSiteData();
  await sim.run(30_000);
  browser.end(other);
  await sim.run(30_000);
  expect([...disk.rows('edits'), ...disk.rows('copies')]).toEqual([]);

  page.write(document, 'two');
  await sim.run(100);
  browser.end(page);
  browser.login = 'ann';
  const reopened = browser.add().open('a');
  await browser.settle(reopened.whenLoaded);
  expect(textOf(reopened)).toBe('one two');
  await sim.runUntil(() => server.text('a') === 'one two');
});

it("Y78: a cleared tab passes on another tab's edit that no disk has", async () => {
  const browser = new SimulatedBrowser();
  const pages = await browser.addReady(2);
  for (const page of pages) page.open('a');
  await browser.sim.run(1000);
  await browser.clearSiteData();
  await browser.sim.run(1000);

  browser.goOffline();
  browser.disk.isFull = true;
  const leader = browser.leader as Page;
  leader.write([...leader.documents.keys()][0], 'milk');
  await browser.sim.run(500);
  browser.end(leader);
  browser.goOnline();
  await browser.sim.runUntil(() => browser.server.text('a') === 'milk');
});

it.each(KINDS)(
  'Y78, Y85: a cleared tab uploads what a restored server has lost (%s)',
  async (kind) => {
    const browser = new SimulatedBrowser(kind);
    const { sim, server } = browser;
    const [page] = await browser.addReady(1);
    const document = page.open('a');
    page.write(document, 'one ');
    await sim.run(15_000);
    const restore = server.backUp();
    page.write(document, 'two');
    await sim.run(15_000);

    browser.goOffline();
    await browser.clearSiteData();
    await sim.run(5000);
    restore();
    browser.goOnline();
    await sim.runUntil(() => page.snapshot.statusOf('a') === 'synced', { withinMs: 60_000 });
    expect(server.text('a')).toBe('one two');
  },
);

it.each([false, true])('Y79: remove() closes every tab (full disk: %s)', async (isFull) => {
  const browser = new SimulatedBrowser();
  browser.goOffline();
  const [leader, page] = await browser.addReady(2);
  await browser.settle(page.notes.keepOffline({ a: 1 }));
  leader.write(leader.open('a'), 'milk');
  await browser.sim.run(500);

  browser.disk.isFull = isFull;
  await browser.settle(page.notes.remove('a'));
  await browser.sim.run(10);
  expect([leader.documents.size, browser.disk.rows('edits')]).toEqual([0, []]);
  expect(page.snapshot).toMatchObject({ notUploaded: [], notDownloaded: [] });

  browser.disk.isFull = false;
  browser.goOnline();
  page.jot('a', 'again');
  await browser.sim.runUntil(() => browser.server.text('a') === 'again');
});

it('Y79: a document can be opened and edited while its removal is still running', async () => {
  const browser = new SimulatedBrowser();
  browser.goOffline();
  const [page] = await browser.addReady(1);
  page.write(page.open('a'), 'old');
  await browser.sim.run(500);

  void page.notes.remove('a');
  const document = page.open('a');
  page.write(document, 'new');
  await browser.sim.run(500);
  expect([textOf(document), page.documents.size]).toEqual(['new', 1]);
  browser.end(page);
  browser.add();
  browser.goOnline();
  await browser.sim.runUntil(() => browser.server.text('a') === 'new');
});

it('Y79: a second removal counts even if the clock was set back', async () => {
  const browser = new SimulatedBrowser();
  const [leader, page] = await browser.addReady(2);
  await browser.settle(page.notes.remove('a'));
  leader.open('a');
  await browser.sim.run(500);

  vi.spyOn(Date, 'now').mockReturnValue(Date.now() - 3_600_000);
  await browser.settle(page.notes.remove('a'));
  await browser.sim.run(10);
  expect(leader.documents.size).toBe(0);
});

it('Y77: a connection that is lost without an event is opened again', async () => {
  const browser = new SimulatedBrowser();
  browser.goOffline();
  const [page] = await browser.addReady(1);
  browser.disk.onTabEnd(page.id, { isCrash: false });
  page.jot('a', 'milk');
  await browser.sim.run(11_000);
  expect(page.snapshot.storageError).toBeUndefined();
  expect(browser.disk.rows('edits')).not.toEqual([]);
});

it('Y79: a tab that was hung during remove() cannot bring the document back', async () => {
  const browser = new SimulatedBrowser();
  browser.goOffline();
  const [hung, page] = await browser.addReady(2);
  const document = hung.open('a');
  hung.write(document, 'milk');
  await browser.sim.run(500);

  browser.suspend(hung, 'pause');
  await browser.settle(page.notes.remove('a'));
  browser.suspend(hung, 'resume');
  hung.write(document, 'late');
  await browser.sim.run(11_000);
  browser.goOnline();
  await browser.sim.run(5000);
  expect([hung.documents.size, browser.server.attempts, browser.disk.rows('edits')]).toEqual([
    0,
    [],
    [],
  ]);
});

it("Y74a: forget() keeps another tab's edits unless it is told to drop them", async () => {
  const browser = new SimulatedBrowser();
  const { sim, disk } = browser;
  browser.goOffline();
  const [leader, page, hung] = await browser.addReady(3);
  hung.write(hung.open('a'), 'milk');
  await sim.run(500);
  await expect(browser.settle(page.notes.forget())).rejects.toMatchObject({ code: 'save-failed' });
  expect([hung.documents.size, page.snapshot.status]).toEqual([1, 'ready']);

  browser.suspend(hung, 'pause');
  await browser.settle(page.notes.forget({ discardEdits: true }));
  expect([...disk.rows('edits'), ...disk.rows('copies')]).toEqual([]);
  browser.suspend(hung, 'resume');
  browser.goOnline();
  await sim.run(30_000);
  for (const each of [leader, page, hung]) expect(each.snapshot.status).toBe('forgotten');
  expect([hung.documents.size, disk.databases.size, browser.server.attempts]).toEqual([0, 0, []]);
  expect(() => page.open('a')).toThrow(expect.objectContaining({ code: 'left' }));
});

it('Y74a: forget() uploads first, and reopen() can follow it at once', async () => {
  const browser = new SimulatedBrowser();
  browser.goOffline();
  const [leader, page] = await browser.addReady(2);
  page.jot('a', 'milk');
  await browser.sim.run(100_000);
  browser.goOnline({ hasEvent: false });
  await browser.settle(page.notes.forget());
  expect(browser.server.text('a')).toBe('milk');

  for (const each of [page, leader]) {
    each.notes.reopen();
    const document = each.open('a');
    await browser.sim.runUntil(() => textOf(document) === 'milk', { withinMs: 3000 });
  }
});

it('Y80: a tab without a subscriber stays until its edit is uploaded, and then leaves', async () => {
  const browser = new SimulatedBrowser();
  browser.goOffline();
  const page = browser.add({ isSubscribed: false });
  page.jot('a', 'milk');
  await browser.sim.run(60_000);
  browser.goOnline();
  await browser.sim.run(3000);
  expect([browser.server.text('a'), browser.leader, browser.network.open]).toEqual([
    'milk',
    undefined,
    [],
  ]);
});

it('Y81: a document over 32 MiB is stored and refused, until it shrinks', async () => {
  const browser = new SimulatedBrowser();
  const [page] = await browser.addReady(1);
  const { doc } = page.open('a');
  await browser.sim.run(1000);
  runAs(page.id, () => doc.getMap().set('video', new Uint8Array(33 * 2 ** 20)));
  await browser.sim.run(500);
  expect(page.snapshot).toMatchObject({ refused: ['a'], notUploaded: ['a'] });
  expect(page.snapshot.storageError).toContain('32 MiB');

  runAs(page.id, () => doc.getMap().set('video', 'a link'));
  await browser.sim.runUntil(() => page.snapshot.statusOf('a') === 'synced');
  expect(browser.server.document('a').getMap().get('video')).toBe('a link');
  expect(page.snapshot.storageError).toBeUndefined();
});

it('Y82: long typing leaves few rows, which hold the whole document', async () => {
  const browser = new SimulatedBrowser();
  const { sim, disk } = browser;
  const [page] = await browser.addReady(1);
  const document = page.open('a');
  for (let key = 0; key < 900; key++) {
    if (key === 450) browser.goOffline();
    page.write(document, 'x');
    await sim.run(150);
  }

  const rows = [...disk.rows('copies'), ...disk.rows('edits')];
  const stored = new Y.Doc();
  for (const { value } of rows) Y.applyUpdate(stored, value);
  expect(rows.length).toBeLessThan(250);
  expect(stored.getText().length).toBe(900);
});

it('Y82: ten times the documents touch about ten times the rows', async () => {
  const browser = new SimulatedBrowser();
  const [page] = await browser.addReady(1);
  const download = async (count: number, version: number) => {
    browser.disk.rowCount = 0;
    await browser.settle(page.notes.keepOffline(listOf(numbered(count), version)));
    await browser.sim.runUntil(() => page.snapshot.notDownloaded.length === 0);
    return browser.disk.rowCount;
  };
  const few = await download(30, 1);
  expect((await download(300, 2)) / few).toBeLessThan(12);
});
