// What an app can learn of closed documents, and of refused ones.
import { describe, expect, it } from 'vitest';
import { listOf, numbered, setPhoto, statusesOf } from './helpers.ts';
import { type Page, SimulatedBrowser } from './simulated-browser.ts';

/** A device that has downloaded `a`, `b` and the empty document `e`. */
async function withCopies(kind: 'hocuspocus' | 'y-websocket' = 'hocuspocus') {
  const browser = new SimulatedBrowser(kind);
  for (const name of 'ab') browser.server.document(name).getText().insert(0, name);
  const pages = await browser.addReady(2);
  await browser.settle(pages[0].notes.keepOffline(listOf([...'abe'])));
  await browser.sim.run(12_000);
  const read = async (page: Page, name: string) =>
    (await browser.settle(page.notes.read(name)))?.getText().toString();
  const list = (page: Page) => browser.settle(page.notes.listCopies());
  return { browser, sim: browser.sim, server: browser.server, pages, read, list };
}

describe('read() and listCopies()', () => {
  it('Y89: need no leader, and make no request', async () => {
    const { browser, sim, server, pages, read, list } = await withCopies();
    browser.goOffline();
    pages[1].jot('b', '!');
    await sim.run(100);
    for (const each of pages) browser.end(each);
    browser.goOnline();
    server.attempts.length = 0;

    const page = browser.add({ isSubscribed: false });
    expect([...(await list(page)).keys()].toSorted()).toEqual([...'abe']);
    const texts = [await read(page, 'a'), await read(page, 'e'), await read(page, 'other')];
    expect([...texts, (await read(page, 'b'))?.length]).toEqual(['a', '', undefined, 2]);
    await sim.run(5000);
    expect([server.attempts, page.node]).toEqual([[], undefined]);
  });

  it('Y89: a stamp changes with its content only, and goes with a removal', async () => {
    const { browser, sim, pages, list, read } = await withCopies();
    const [page] = pages;
    const before = await list(page);
    const document = page.open('a');
    await browser.settle(document.whenLoaded);
    page.write(document, '!');
    expect(await read(page, 'a')).toBe('a!');
    await browser.settle(page.notes.remove('e'));
    await sim.run(30_000);

    const after = await list(pages[1]);
    expect([...after.keys()].toSorted()).toEqual([...'ab']);
    expect([...'ab'].map((name) => after.get(name) === before.get(name))).toEqual([false, true]);
  });

  it('Y89: a damaged copy, an unreadable disk and a logout each have their code', async () => {
    const { browser, pages, read, list } = await withCopies();
    const [page] = pages;
    browser.disk.rows('copies').find(({ key }) => key[0] === 'a').value = Uint8Array.of(9, 9);
    await expect(read(page, 'a')).rejects.toMatchObject({ code: 'storage-corrupt' });
    expect(await read(page, 'b')).toBe('b');
    await expect(read(page, '')).rejects.toThrow(RangeError);

    browser.disk.isUnreadable = true;
    await expect(read(page, 'b')).rejects.toMatchObject({ code: 'storage-failed' });
    await expect(list(page)).rejects.toMatchObject({ code: 'storage-failed' });
    browser.disk.isUnreadable = false;

    await browser.settle(page.notes.forget());
    await expect(read(page, 'b')).rejects.toMatchObject({ code: 'left' });
    await expect(list(page)).rejects.toMatchObject({ code: 'left' });
  });
});

describe.each(['hocuspocus', 'y-websocket'] as const)('with %s', (kind) => {
  it('Y91: only a document that this device has is synced, also after a reload', async () => {
    const { browser, sim, pages } = await withCopies(kind);
    const statuses = (page: Page) => [...'aex'].map(page.snapshot.statusOf);
    expect(statuses(pages[1])).toEqual(['synced', 'synced', 'not-downloaded']);

    browser.goOffline();
    for (const each of pages) browser.end(each);
    const page = browser.add();
    const seen = statusesOf(page, 'x');
    await sim.run(5000);
    expect([statuses(page), [...seen]]).toEqual([
      ['synced', 'synced', 'not-downloaded'],
      ['connecting', 'not-downloaded'],
    ]);

    for (const name of 'aex') page.open(name);
    await sim.run(1000);
    expect(statuses(page)).toEqual(['connecting', 'connecting', 'not-downloaded']);
    expect(page.snapshot.notDownloaded).toEqual([]);
  });

  it('Y92: every tab learns why, in at most 200 characters', async () => {
    const { browser, sim, server, pages } = await withCopies(kind);
    server.denialReason = `<b>${'x'.repeat(300)}`;
    server.verdicts.set('a', 'deny').set('b', 'read');
    server.maxPayload = 50_000;
    browser.network.drop();
    for (const name of 'ab') pages[1].jot(name, '!');
    setPhoto(pages[1], pages[1].open('e'), 200_000);
    await sim.run(40_000);

    const closeCode = kind === 'y-websocket' ? 4403 : undefined;
    for (const { snapshot } of pages) {
      expect([...'abex'].map(snapshot.refusalOf)).toEqual([
        { kind: 'denied', reason: server.denialReason.slice(0, 200), closeCode },
        { kind: 'read-only', reason: '', closeCode: undefined },
        expect.objectContaining({ kind: 'too-large', closeCode: 1009 }),
        undefined,
      ]);
    }
  });

  it('Y91: after refused edits are discarded, no tab is synced until the copy is back', async () => {
    const { browser, sim, server, pages, read } = await withCopies(kind);
    server.verdicts.set('a', 'read');
    const documents = pages.map((page) => page.open('a'));
    await sim.run(1000);
    pages[1].write(documents[1], '!');
    await sim.runUntil(() => pages[1].snapshot.refusalOf('a')?.kind === 'read-only');

    const seen = pages.map((page) => statusesOf(page, 'a'));
    await browser.settle(pages[1].notes.remove('a'));
    await sim.run(20_000);
    for (const each of seen) expect([...each]).not.toContain('synced');

    await browser.settle(pages[1].notes.keepOffline(listOf(['a'])));
    await sim.runUntil(() => pages.every(({ snapshot }) => snapshot.statusOf('a') === 'synced'));
    expect(await read(pages[0], 'a')).toBe('a');
  });
});

it('Y91: a document that a full disk has rejected is synced only while it is open', async () => {
  const browser = new SimulatedBrowser();
  browser.server.document('a').getText().insert(0, 'a');
  const [page] = await browser.addReady(1);
  browser.disk.isFull = true;
  const document = page.open('a');
  await browser.sim.runUntil(() => page.snapshot.statusOf('a') === 'synced');
  page.close(document);
  await browser.sim.run(2000);
  expect(page.snapshot.statusOf('a')).toBe('not-downloaded');
});

it('Y91: the disk is listed once, and no tab waits for that', async () => {
  const browser = new SimulatedBrowser();
  const names = numbered(100);
  for (const name of names) browser.server.document(name).getText().insert(0, name);
  const [first] = await browser.addReady(1);
  for (const name of names) first.jot(name, '!');
  await browser.sim.run(20_000);
  browser.end(first);

  const [page] = await browser.addReady(1);
  expect(page.snapshot.statusOf('d0')).toBe('connecting');
  await browser.sim.run(1000);
  expect(page.snapshot.statusOf('d0')).toBe('synced');
  browser.disk.rowCount = 0;
  await browser.sim.run(60_000);
  expect(browser.disk.rowCount).toBe(0);
});
