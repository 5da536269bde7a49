// What real applications do around their documents.
import { expect, it, vi } from 'vitest';
import * as Y from 'yjs';
import { sharedDocuments } from '../../src/index.ts';
import { runAs } from '../virtual-platform.ts';
import { statusesOf } from './helpers.ts';
import { SimulatedBrowser, textOf } from './simulated-browser.ts';

const tokenAfter = (ms: number) => () => new Promise((resolve) => setTimeout(resolve, ms, 'token'));

it('Y70: an edit is kept if its own observer closes the document', async () => {
  const browser = new SimulatedBrowser();
  const [page] = await browser.addReady(1);
  const { doc } = page.open('a');
  await browser.sim.run(1000);

  doc.getMap().observe(() => doc.destroy());
  runAs(page.id, () => doc.getMap().set('isArchived', true));
  await browser.sim.run(1000);
  expect(browser.server.document('a').getMap().get('isArchived')).toBe(true);
});

it('Y73: edits that a provider holds back are not taken for refused ones', async () => {
  const browser = new SimulatedBrowser();
  browser.server.providerOptions = { flushDelay: 500 };
  const [page] = await browser.addReady(1);
  const [document, seen] = [page.open('a'), statusesOf(page, 'a')];

  for (let key = 0; key < 200; key++) {
    page.write(document, 'x');
    await browser.sim.run(50);
    if (key % 20 === 0) void page.notes.keepOffline({ a: key });
    await browser.sim.run(100);
  }
  expect([...seen]).not.toContain('refused');
});

it('Y72: documents that are closed before token() resolves leave the socket alone', async () => {
  const browser = new SimulatedBrowser();
  browser.server.providerOptions = { token: tokenAfter(300) };
  const [page] = await browser.addReady(1);
  page.open('list');

  for (let index = 0; index < 120; index++) {
    const document = page.open(`d${index}`);
    await browser.sim.run(100);
    page.close(document);
  }
  expect([browser.network.ends.length, browser.network.open.length]).toEqual([1, 1]);
});

it('Y74a: a second forget() does not restart a slow login', async () => {
  const browser = new SimulatedBrowser();
  browser.server.providerOptions = { token: tokenAfter(6000) };
  const [page] = await browser.addReady(1);
  page.jot('a', 'milk');
  await expect(browser.settle(page.notes.forget())).rejects.toMatchObject({ code: 'save-failed' });
  await browser.settle(page.notes.forget());
  expect(browser.server.text('a')).toBe('milk');
});

it('Y74a: after a hot reload, the earlier handle can still log out and in', async () => {
  const browser = new SimulatedBrowser();
  const factories: Parameters<typeof sharedDocuments>[1][] = [];
  browser.wrapFactory = (factory) => factories[factories.push(factory) - 1];
  const [page] = await browser.addReady(1);
  vi.spyOn(console, 'warn').mockReturnValue();
  runAs(page.id, () => sharedDocuments('notes', factories[0]));
  page.adoptFactory();
  await browser.sim.run(3000);

  await browser.settle(page.notes.forget());
  await browser.sim.run(3000);
  page.notes.reopen();
  page.jot('a', 'milk');
  await browser.sim.runUntil(() => browser.server.text('a') === 'milk');
});

it('Y77: the error about a download ends when it is taken off the list', async () => {
  const browser = new SimulatedBrowser();
  browser.server.document('big').getText().insert(0, 'x'.repeat(5000));
  const [page] = await browser.addReady(1);
  browser.disk.roomBytes = 1000;
  await browser.settle(page.notes.keepOffline({ big: 1 }));
  await browser.sim.run(5500);
  expect(page.snapshot.storageError).toContain('QuotaExceededError');

  await browser.settle(page.notes.keepOffline({}));
  await browser.sim.run(1000);
  expect(page.snapshot.storageError).toBeUndefined();
});

it("Y80: a new subscriber never hears an idle tab's old status", async () => {
  const browser = new SimulatedBrowser();
  browser.goOffline();
  const idle = browser.add({ isSubscribed: false });
  const unsubscribe = idle.notes.subscribe(() => undefined);
  await browser.sim.run(2000);
  unsubscribe();
  await browser.sim.run(2000);
  browser.add().jot('a', 'milk');
  await browser.sim.run(2000);

  const seen = statusesOf(idle, 'a');
  await browser.sim.run(2000);
  expect([...seen]).toEqual(['connecting', 'not-uploaded']);
});

it('Y81: the 90 documents that were opened last stay connected, and the others take turns', async () => {
  const browser = new SimulatedBrowser();
  const { sim, server } = browser;
  const [page] = await browser.addReady(1);
  const names = Array.from({ length: 100 }, (_, index) => `d${index}`);
  for (const name of names) server.document(name).getText().insert(0, name);
  const documents = names.map((name) => page.open(name));
  await sim.run(2000);
  expect(documents.map(textOf)).toEqual(names);

  const unseated = names.findIndex((name) => page.snapshot.statusOf(name) === 'connecting');
  page.write(documents[unseated], ' milk');
  page.open('new');
  await sim.run(1000);
  expect(server.text(names[unseated])).toContain(' milk');
  expect([browser.providers.size, page.snapshot.statusOf('new')]).toEqual([90, 'synced']);
});

it('Y82: a small edit before the election is stored as a small edit', async () => {
  const browser = new SimulatedBrowser();
  const [first] = await browser.addReady(1);
  first.jot('a', 'x'.repeat(100_000));
  await browser.sim.run(1000);
  browser.goOffline();
  browser.suspend(first, 'pause');

  const page = browser.add();
  const document = page.open('a');
  await browser.settle(document.whenLoaded);
  page.write(document, 'y');
  page.close(document);
  await browser.sim.run(10_000);
  expect(browser.disk.storedBytes).toBeLessThan(110_000);
});

it('Y82: a value that is replaced again and again does not fill the disk', async () => {
  const browser = new SimulatedBrowser();
  const [page] = await browser.addReady(1);
  const { doc } = page.open('a');
  for (let count = 0; count < 30; count++) {
    runAs(page.id, () => doc.getMap().set('thumbnail', new Uint8Array(100_000)));
    await browser.sim.run(1000);
  }
  expect(browser.disk.storedBytes).toBeLessThan(200_000);
});

it('Y82: rows are read in the order of writing, so none has to wait for another', async () => {
  const browser = new SimulatedBrowser();
  const [page] = await browser.addReady(1);
  const document = page.open('a');
  for (let key = 0; key < 30; key++) {
    page.write(document, 'x');
    await browser.sim.run(300);
  }

  const rows = browser.disk
    .rows('copies')
    .sort((one, other) => (one.key[2] < other.key[2] ? -1 : 1));
  const doc = new Y.Doc();
  const lengths = rows.map(({ value }) => Y.applyUpdate(doc, value) ?? doc.getText().length);
  expect(lengths).toEqual(Array.from({ length: 30 }, (_, index) => index + 1));
});

it('Y72: a server that takes 22 s to answer still gets through a list', async () => {
  const browser = new SimulatedBrowser();
  browser.server.providerOptions = { token: tokenAfter(22_000) };
  const [page] = await browser.addReady(1);
  const names = Array.from({ length: 40 }, (_, index) => [`d${index}`, 1]);
  await browser.settle(page.notes.keepOffline(Object.fromEntries(names)));
  await browser.sim.run(100_000);
  expect(page.snapshot.notDownloaded.length).toBeLessThanOrEqual(32);
});

it('Y70: an unchanged list writes nothing, which a last keystroke would have to wait for', async () => {
  const browser = new SimulatedBrowser();
  browser.goOffline();
  const [page] = await browser.addReady(1);
  await browser.settle(page.notes.keepOffline({ a: 1, b: 2 }));

  browser.disk.isFull = true;
  await browser.settle(page.notes.keepOffline({ a: 1, b: 2 }));
  const changed = browser.settle(page.notes.keepOffline({ a: 1, b: 3 }));
  await expect(changed).rejects.toMatchObject({ code: 'save-failed' });
});
