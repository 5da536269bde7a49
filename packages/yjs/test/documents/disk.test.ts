// What the documents cost the disk, and what happens without one.
import { describe, expect, it, vi } from 'vitest';
import * as Y from 'yjs';
import { runAs } from '../virtual-platform.ts';
import { numbered, setPhoto, statusesOf, storedCopy, storedText } from './helpers.ts';
import { SimulatedBrowser } from './simulated-browser.ts';
import type { Kind } from './simulated-server.ts';

async function startOffline(kind?: Kind) {
  const browser = new SimulatedBrowser(kind);
  browser.goOffline();
  const [page] = await browser.addReady(1);
  return { browser, sim: browser.sim, disk: browser.disk, page };
}

describe('Y82: offline,', () => {
  it('a value that is replaced again and again takes little more than its size', async () => {
    const { browser, sim, disk, page } = await startOffline();
    const document = page.open('a');
    for (let count = 1; count <= 210; count++) {
      setPhoto(page, document, 50_000 + count);
      await sim.run(150);
      expect(disk.storedBytes).toBeLessThan(200_000);
      if (count % 7 === 0) {
        expect(storedCopy(browser, 'a').getMap('files').get('photo')).toHaveLength(50_000 + count);
      }
    }
    expect(disk.writtenBytes).toBeLessThan(2 * 210 * 50_000);

    browser.end(page);
    browser.goOnline();
    const [next] = await browser.addReady(1);
    await sim.runUntil(() => next.snapshot.notUploaded.length === 0);
    expect(browser.server.document('a').getMap('files').get('photo')).toHaveLength(50_210);
  });

  it('ten times the typing writes little more than ten times the bytes', async () => {
    const { browser, sim, disk, page } = await startOffline();
    const type = async (name: string, count: number) => {
      const document = page.open(name);
      disk.writtenBytes = 0;
      for (let index = 0; index < count; index++) {
        page.write(document, 'a sentence of ordinary length. ');
        await sim.run(index % 100 === 0 ? 150 : 0);
      }
      await sim.run(1000);
      expect(storedText(browser, name)).toHaveLength(31 * count);
      return disk.writtenBytes;
    };
    const few = await type('a', 300);
    expect((await type('b', 3000)) / few).toBeLessThan(15);
  });

  it('closing a document does not write its photo again and again', async () => {
    const { sim, disk, page } = await startOffline();
    setPhoto(page, page.open('a'), 1_000_000);
    for (let count = 0; count < 10; count++) {
      page.jot('a', 'milk');
      await sim.run(1000);
    }
    expect(disk.writtenBytes).toBeLessThan(2_100_000);
  });

  it('edits are not replaced by a document that holds an update behind a gap', async () => {
    const browser = new SimulatedBrowser();
    const { sim, disk } = browser;
    const [page] = await browser.addReady(1);
    const other = new Y.Doc();
    other.getText().insert(0, 'lost');
    other.on('update', (value) => {
      const [tables] = disk.databases.values();
      tables.get('copies').set('gap', { key: ['a', 0, 'gap'], value });
    });
    other.getText().insert(4, ' and found');

    browser.goOffline();
    const document = page.open('a');
    for (let count = 0; count < 10; count++) {
      setPhoto(page, document, 50_000);
      await sim.run(150);
    }
    browser.goOnline();
    await sim.runUntil(() => page.snapshot.statusOf('a') === 'synced', { withinMs: 5000 });
  });
});

it.each(['hocuspocus', 'y-websocket'] as const)(
  'Y71c: an edit that builds on a lost one holds up nothing, and is uploaded if that returns (%s)',
  async (kind) => {
    const { browser, sim, disk, page } = await startOffline(kind);
    const tab = new Y.Doc();
    const updates: Uint8Array[] = [];
    tab.on('update', (update) => updates.push(update));
    tab.getText().insert(0, 'lost');
    tab.getText().insert(4, ' and found');
    const [tables] = disk.databases.values();
    const store = (id: string, value: Uint8Array) =>
      tables.get('edits').set(JSON.stringify(['a', '0', id]), { key: ['a', 0, id], value });

    store('second', updates[1]);
    const seen = statusesOf(page, 'a');
    browser.goOnline();
    await sim.run(30_000);
    expect([browser.server.attempts, seen.has('refused')]).toEqual([['a'], false]);
    expect([page.snapshot.notUploaded, disk.rows('edits')]).toEqual([[], []]);

    store('first', updates[0]);
    await sim.runUntil(() => browser.server.text('a') === 'lost and found');
  },
);

it('Y79: opening a document waits for no removal of another', async () => {
  const { browser, sim, page } = await startOffline();
  await browser.settle(page.open('a').whenLoaded);
  const timeOpening = async () => {
    const startedAt = sim.now;
    await browser.settle(page.open('a').whenLoaded);
    return sim.now - startedAt;
  };

  const usualMs = await timeOpening();
  for (const name of numbered(20)) void page.notes.remove(name);
  expect(await timeOpening()).toBe(usualMs);
});

it('Y77c: without IndexedDB, edits are uploaded, and a logout reaches every tab', async () => {
  const browser = new SimulatedBrowser();
  const { sim, server } = browser;
  vi.stubGlobal('indexedDB', undefined);
  vi.stubGlobal('IDBKeyRange', undefined);
  const [leader, page, hung] = await browser.addReady(3);
  for (const each of [leader, hung]) each.open('a');
  page.write(page.open('a'), 'milk');
  await sim.runUntil(() => server.text('a') === 'milk');
  await sim.run(1000);
  expect(page.snapshot.storageError).toContain('IndexedDB is unavailable');

  browser.suspend(hung, 'pause');
  await browser.settle(page.notes.forget());
  browser.suspend(hung, 'resume');
  await sim.runUntil(() => browser.awake.every(({ snapshot }) => snapshot.status === 'forgotten'));
  expect([leader.documents.size, hung.documents.size]).toEqual([0, 0]);

  page.notes.reopen();
  page.jot('b', 'again');
  await sim.runUntil(() => server.text('b') === 'again');
});

it.each(['before', 'after'])(
  'Y83b: a subdocument that is edited %s it is added is reported once',
  async (when) => {
    const { browser, sim, page } = await startOffline();
    const { doc } = page.open('a');
    const child = new Y.Doc();
    const write = () => runAs(page.id, () => child.getText().insert(0, 'milk'));

    if (when === 'before') write();
    runAs(page.id, () => doc.getMap('files').set('child', child));
    expect(browser.errors).toHaveLength(when === 'before' ? 1 : 0);
    write();
    write();
    await sim.run(100);
    expect(browser.errors.splice(0).map(String)).toEqual([
      expect.stringMatching(/a subdocument of "a" was edited.*open\(\) it/),
    ]);
  },
);
