// Servers that load late, drop an edit, lose their data or shut down.
import { describe, expect, it } from 'vitest';
import * as Y from 'yjs';
import { runAs } from '../virtual-platform.ts';
import { listOf, numbered, statusesOf, storedText } from './helpers.ts';
import { type Page, SimulatedBrowser, textOf } from './simulated-browser.ts';
import { KINDS, type Kind } from './simulated-server.ts';

const untilSynced = ({ sim }: SimulatedBrowser, page: Page, name: string, withinMs = 60_000) =>
  sim.runUntil(() => page.snapshot.statusOf(name) === 'synced', { withinMs });

describe('Y84: a y-websocket server that answers before it has loaded', () => {
  function start(names: string[], loadMs = 300) {
    const browser = new SimulatedBrowser('y-websocket');
    const { server } = browser;
    Object.assign(server, { loadMs: () => loadMs, overwrites: true });
    for (const name of names) server.document(name).getText().insert(0, `<${name}>`);
    return browser;
  }

  it('keeps its listed documents, and they arrive whole, four loads at a time', async () => {
    const names = numbered(40);
    const browser = start(names);
    const { sim, server } = browser;
    // This store reads one document after another.
    let freeAt = 0;
    server.loadMs = () => {
      freeAt = Math.max(freeAt, sim.now) + 1000;
      return freeAt - sim.now;
    };
    const [page] = await browser.addReady(1);
    await browser.settle(page.notes.keepOffline(listOf(names)));
    await sim.runUntil(() => page.snapshot.notDownloaded.length === 0, { withinMs: 45_000 });

    const texts = names.map((name) => `<${name}>`);
    expect(names.map((name) => storedText(browser, name))).toEqual(texts);
    expect(names.map((name) => server.text(name))).toEqual(texts);
  });

  it("does not pass off the echo of the device's older copy as a newer version", async () => {
    const browser = start(['a']);
    const [page] = await browser.addReady(1);
    for (const version of [1, 2]) {
      browser.server.document('a').getText().insert(0, `${version}`);
      await browser.settle(page.notes.keepOffline({ a: version }));
      await untilSynced(browser, page, 'a', 1000);
    }
    await browser.sim.run(11_000);
    expect([storedText(browser, 'a'), browser.server.text('a')]).toEqual(['21<a>', '21<a>']);
  });

  it.each([true, false])(
    'keeps a document that the device never had, and adds a line to (subscribed: %s)',
    async (isSubscribed) => {
      const browser = start(['a'], 8000);
      browser.add({ isSubscribed }).jot('a', '<line>');
      await browser.sim.run(12_000);
      expect(browser.server.text('a')).toMatch(/^(<a><line>|<line><a>)$/);
      expect(browser.network.open).toEqual([]);
    },
  );

  it('does not call an open document synced while it is blank', async () => {
    const browser = start(['a'], 3000);
    const [page] = await browser.addReady(1);
    const document = page.open('a');
    await untilSynced(browser, page, 'a');
    expect(textOf(document)).toBe('<a>');
  });

  it('keeps a document through reopen() and the online event', async () => {
    const browser = start(['a'], 3000);
    const [page] = await browser.addReady(1);
    const document = page.open('a');
    await browser.sim.run(500);
    page.notes.reopen();
    browser.goOnline();
    await browser.sim.run(10_000);
    expect([textOf(document), browser.server.text('a')]).toEqual(['<a>', '<a>']);
    expect(browser.server.attempts).toEqual(['a', 'a']);
  });

  it('does not refuse a reader, who can log out meanwhile', async () => {
    const browser = start(['a'], 8000);
    browser.server.verdicts.set('a', 'read');
    const [page] = await browser.addReady(1);
    const seen = statusesOf(page, 'a');
    await browser.settle(page.notes.keepOffline({ a: 1 }));
    await untilSynced(browser, page, 'a');

    page.open('a');
    await browser.sim.run(6000);
    expect([...seen]).not.toContain('refused');
    await browser.settle(page.notes.forget());
  });

  it('takes 200 new documents in two rounds, and delays no edit to one', async () => {
    const browser = start([]);
    browser.goOffline();
    const [page] = await browser.addReady(1);
    for (const name of numbered(200)) page.jot(name, 'new');
    await browser.sim.run(2000);
    browser.goOnline();
    await browser.sim.runUntil(() => page.snapshot.notUploaded.length === 0, { withinMs: 15_000 });
    expect(browser.network.open.length).toBeLessThan(190);

    page.jot('d199', 'er');
    await browser.sim.runUntil(() => browser.server.text('d199').includes('er'), { withinMs: 200 });
  });
});

describe.each(KINDS)('with %s', (kind) => {
  it('Y71b: an edit behind one that the server has dropped is not confirmed', async () => {
    const browser = new SimulatedBrowser(kind);
    const { sim, server } = browser;
    server.document('a').getText().insert(0, 'zero ');
    const [page] = await browser.addReady(1);
    const document = page.open('a');
    await untilSynced(browser, page, 'a');

    server.isLocked = true;
    page.write(document, 'one ');
    await sim.run(100);
    server.isLocked = false;
    page.write(document, 'two');
    await sim.runUntil(() => page.snapshot.notUploaded.length === 0);
    expect(server.text('a')).toBe('zero one two');
  });

  describe('Y85: after the server is restored from a backup', () => {
    /** The backup lacks an insertion or a deletion that the device has, in a closed document. */
    async function restore(kind: Kind, { isDeletion = false } = {}) {
      const browser = new SimulatedBrowser(kind);
      const { server } = browser;
      const text = server.document('a').getText();
      text.insert(0, 'old');
      const restore = server.backUp();
      if (isDeletion) text.delete(0, 1);
      else text.insert(3, ' new');

      const [page] = await browser.addReady(1);
      await browser.settle(page.notes.keepOffline({ a: 2 }));
      await untilSynced(browser, page, 'a');
      browser.network.drop();
      restore();
      return { browser, server, page, expected: text.toString() };
    }

    it.each([false, true])(
      'an open document is not synced until the server has it (deletion: %s)',
      async (isDeletion) => {
        const { browser, server, page, expected } = await restore(kind, { isDeletion });
        server.isLocked = true;
        page.open('a');
        await browser.sim.run(0);
        const seen = statusesOf(page, 'a');
        await browser.sim.run(2000);
        expect([...seen]).toEqual(['connecting', 'not-uploaded']);

        server.isLocked = false;
        await untilSynced(browser, page, 'a');
        expect(server.text('a')).toBe(expected);
      },
    );

    it('an upload that is interrupted is retried, and holds up a logout', async () => {
      const { browser, server, page, expected } = await restore(kind);
      server.isLocked = true;
      await browser.settle(page.notes.keepOffline({ a: 1 }));
      await browser.sim.run(500);
      browser.goOffline();
      const forgotten = browser.settle(page.notes.forget());
      await expect(forgotten).rejects.toMatchObject({ code: 'save-failed' });

      // Only the version is left to tell the next page.
      browser.end(page);
      server.isLocked = false;
      browser.goOnline();
      await untilSynced(browser, browser.add(), 'a');
      expect(server.text('a')).toBe(expected);
    });

    it("a reader's open document is refused, stores no edit, and lets her log out", async () => {
      const { browser, server, page } = await restore(kind);
      server.verdicts.set('a', 'read');
      page.open('a');
      await browser.sim.runUntil(() => page.snapshot.statusOf('a') === 'refused');
      await browser.sim.run(120_000);
      expect([page.snapshot.notUploaded, browser.disk.rows('edits')]).toEqual([[], []]);
      expect(server.attempts.length).toBeLessThan(12);
      await browser.settle(page.notes.forget());
    });

    it('a document that the server then denies holds up no logout, and stays outdated', async () => {
      const { browser, server, page } = await restore(kind);
      server.isLocked = true;
      await browser.settle(page.notes.keepOffline({ a: 1 }));
      await browser.sim.run(500);
      server.verdicts.set('a', 'deny');
      server.closeDocuments();
      await browser.sim.run(100);
      browser.network.drop();
      await browser.sim.run(10_000);
      expect(page.snapshot).toMatchObject({ refused: ['a'], notDownloaded: ['a'] });
      await browser.settle(page.notes.forget());
    });

    it('a reader can also log out immediately', async () => {
      const { browser, server, page } = await restore(kind);
      server.verdicts.set('a', 'read');
      page.open('a');
      await browser.sim.run(200);
      await browser.settle(page.notes.forget());
    });

    it("a reader's closed document is downloaded once", async () => {
      const { browser, server, page } = await restore(kind);
      server.verdicts.set('a', 'read');
      await browser.settle(page.notes.keepOffline({ a: 1 }));
      await browser.sim.run(120_000);
      expect([page.snapshot.notDownloaded, server.attempts]).toEqual([[], ['a', 'a']]);
    });
  });
});

it.each(['open', 'closed'])(
  'Y73: a reader whose %s document has redundant formatting is not refused',
  async (how) => {
    const browser = new SimulatedBrowser();
    const stored = browser.server.document('a');
    browser.server.verdicts.set('a', 'read');
    const [page] = await browser.addReady(1);
    const [one, two] = [1, 2].map((clientID) => Object.assign(new Y.Doc(), { clientID }));
    const send = (from, to) => Y.applyUpdate(to, Y.encodeStateAsUpdate(from));
    let version = 0;
    const sync = async (...writers: Y.Doc[]) => {
      for (const doc of writers) {
        send(doc, stored);
        send(stored, doc);
      }
      await browser.settle(page.notes.keepOffline({ a: ++version }));
      await untilSynced(browser, page, 'a');
    };

    const first = new Y.XmlText('hello world again');
    one.getXmlFragment('x').insert(0, [first]);
    await sync(one, two);
    if (how === 'open') page.open('a');
    const second = two.getXmlFragment('x').get(0) as Y.XmlText;
    first.delete(2, 5);
    second.format(0, 9, { bold: true });
    first.delete(4, 5);
    second.format(12, 3, { bold: true });
    first.format(1, 1, { bold: true });
    await sync(two);
    second.delete(0, 5);
    await sync(one, one, two, one, two, one, two);

    const { doc } = page.open('a');
    await browser.sim.run(10_000);
    expect(page.snapshot.statusOf('a')).toBe('synced');
    expect(String(doc.getXmlFragment('x'))).toBe(String(stored.getXmlFragment('x')));
  },
);

it('Y85a: a Hocuspocus server that has lost whole documents is reported once', async () => {
  const browser = new SimulatedBrowser();
  const restore = browser.server.backUp();
  const [page] = await browser.addReady(1);
  for (const name of ['a', 'b']) page.write(page.open(name), 'milk');
  await browser.sim.run(2000);
  expect(browser.warnings).toEqual([]);

  browser.network.drop();
  restore();
  await browser.sim.run(5000);
  expect(browser.warnings).toEqual([expect.stringMatching(/has lost ".".*is version 4/)]);
  expect(browser.server.text('b')).toBe('milk');
});

describe.each(['hocuspocus', 'hocuspocus-plain'] as const)('Y86: %s', (kind) => {
  async function expectExit(browser: SimulatedBrowser) {
    browser.server.storeMs = 1500;
    browser.network.state = 'down';
    let hasExited = false;
    void browser.server.shutDown().then(() => (hasExited = true));
    await browser.sim.runUntil(() => hasExited, { withinMs: 3000 });
    browser.network.drop();
    browser.goOnline({ hasEvent: false });
  }

  it('exits although a document is open, which then reaches its successor', async () => {
    const browser = new SimulatedBrowser(kind);
    const [page] = await browser.addReady(1);
    const document = page.open('a');
    await untilSynced(browser, page, 'a');
    const seen = statusesOf(page, 'a');

    await expectExit(browser);
    page.write(document, 'milk');
    await browser.sim.runUntil(() => browser.server.text('a') === 'milk');
    expect([...seen]).not.toContain('refused');
  });

  it('exits although documents are logging in and downloading', async () => {
    const browser = new SimulatedBrowser(kind);
    const [page] = await browser.addReady(1);
    page.open('a');
    await untilSynced(browser, page, 'a');
    browser.server.loadMs = () => 200;
    await browser.settle(page.notes.keepOffline(listOf(numbered(200))));
    await browser.sim.run(1000);
    page.open('b');
    await browser.sim.run(100);

    await expectExit(browser);
    await untilSynced(browser, page, 'b');
  });

  it('does not cost the others their socket each time that it closes one document', async () => {
    const browser = new SimulatedBrowser(kind);
    const { sim, server, network } = browser;
    const [page] = await browser.addReady(1);
    page.open('b');
    const document = page.open('a');
    await untilSynced(browser, page, 'a');

    server.isLocked = true;
    page.write(document, 'milk');
    for (let count = 0; count < 1200; count++) {
      runAs('', () => server.closeDocuments('a'));
      await sim.run(100);
    }
    expect(server.attempts.filter((name) => name === 'b')).toHaveLength(2);
    expect([network.open.length, page.snapshot.statusOf('a')]).toEqual([1, 'refused']);
  });

  it('is given a new socket if one is silent from its first byte', async () => {
    const browser = new SimulatedBrowser(kind);
    const { server } = browser;
    const serve = server.serve.bind(server);
    server.serve = () => (server.serve = serve);
    const [page] = await browser.addReady(1);
    page.write(page.open('a'), 'milk');
    await browser.sim.runUntil(() => server.text('a') === 'milk', { withinMs: 40_000 });
  });
});
