// Tabs of two releases, with different numbers as their `schemaVersion`, on one disk.
import { describe, expect, it } from 'vitest';
import { setPhoto } from './helpers.ts';
import { type Page, SimulatedBrowser, textOf } from './simulated-browser.ts';
import type { Kind } from './simulated-server.ts';

/** An old tab has `a` open while the server begins to refuse it. A new tab then opens. */
async function deploy(kind: Kind, from: number) {
  const browser = new SimulatedBrowser(kind);
  const { sim, server, network } = browser;
  browser.release = from;
  const [old] = await browser.addReady(1);
  const oldDocument = old.open('a');
  old.write(oldDocument, 'old ');
  await browser.settle(old.notes.keepOffline({ a: 1 }));
  await sim.run(2000);

  browser.release = from + 1;
  server.minSchemaVersion = from + 1;
  network.drop();
  const [page] = await browser.addReady(1);
  const document = page.open('a');
  await sim.run(5000);
  const read = async (reader: Page) =>
    (await browser.settle(reader.notes.read('a')))?.getText().toString();
  return { browser, sim, server, old, oldDocument, page, document, read };
}

describe.each([
  ['hocuspocus', 0],
  ['y-websocket', 1],
] as const)('after a deploy, with %s and from %i', (kind, from) => {
  it('Y88: the new tab syncs, and the old one is refused and gets none of its content', async () => {
    const { browser, sim, server, old, oldDocument, page, document, read } = await deploy(
      kind,
      from,
    );
    browser.goOffline();
    page.write(document, 'callout');
    await sim.run(30_000);
    browser.goOnline();
    await sim.run(30_000);

    expect([server.text('a'), page.snapshot.statusOf('a')]).toEqual(['old callout', 'synced']);
    expect(old.snapshot.refusalOf('a')).toMatchObject({ kind: 'denied', reason: 'outdated' });
    expect(old.snapshot.notUploaded).toEqual([]);
    const reopened = old.open('a');
    await browser.settle(reopened.whenLoaded);
    expect([textOf(oldDocument), textOf(reopened), await read(old)]).toEqual(Array(3).fill('old '));
  });

  it('Y88a: the new tab uploads what the old one types, which keeps its whole copy', async () => {
    const { sim, server, old, oldDocument, page, document, read } = await deploy(kind, from);
    old.write(oldDocument, 'typed ');
    await sim.runUntil(() => server.text('a') === 'old typed ', { withinMs: 11_000 });
    await sim.runUntil(() => old.snapshot.notUploaded.length === 0, { withinMs: 11_000 });

    // This makes the new leader replace its rows with the whole document.
    for (const bytes of [70_000, 80_000, 90_000]) {
      setPhoto(page, document, bytes);
      await sim.run(2000);
    }
    page.write(document, 'callout');
    await sim.run(2000);
    expect([await read(old), await read(page)]).toEqual(['old typed ', 'old typed callout']);
  });

  it('Y88b: after a rollback, old code uploads what new code has left', async () => {
    const { browser, sim, server, old, oldDocument, page, document } = await deploy(kind, from);
    browser.goOffline();
    page.write(document, 'callout');
    await sim.run(100);
    browser.end(page);
    browser.goOnline();
    await sim.run(70_000);
    expect([textOf(oldDocument), old.snapshot.notUploaded]).toEqual(['old ', ['a']]);
    await expect(browser.settle(old.notes.forget())).rejects.toMatchObject({ code: 'save-failed' });

    server.minSchemaVersion = 0;
    await sim.runUntil(() => old.snapshot.statusOf('a') === 'synced', { withinMs: 80_000 });
    expect(server.text('a')).toBe('old callout');
  });

  it('Y88b: a socket that has died in silence admits no newer edit', async () => {
    const browser = new SimulatedBrowser(kind);
    const { sim, server, network } = browser;
    browser.release = from;
    const [old] = await browser.addReady(1);
    const oldDocument = old.open('a');
    old.write(oldDocument, 'old ');
    await sim.run(2000);

    network.state = 'silent';
    server.minSchemaVersion = browser.release = from + 1;
    browser.add().jot('a', 'callout');
    await sim.run(25_000);
    expect(textOf(oldDocument)).toBe('old ');
  });

  it.each(['pause', 'freeze'] as const)(
    'Y88: an old tab that does a %s delays nothing',
    async (how) => {
      const { browser, sim, server, old, oldDocument, page, document } = await deploy(kind, from);
      browser.suspend(old, how);
      page.write(document, 'callout');
      await sim.runUntil(() => server.text('a') === 'old callout', { withinMs: 500 });
      browser.suspend(old, 'resume');
      await sim.run(30_000);
      expect(textOf(oldDocument)).toBe('old ');
    },
  );

  it('Y88, Y79: a removal and a logout reach the tabs of both', async () => {
    const { browser, sim, old, oldDocument, page } = await deploy(kind, from);
    await browser.settle(page.notes.remove('a'));
    await sim.runUntil(() => oldDocument.doc.isDestroyed, { withinMs: 11_000 });
    expect(browser.disk.rows('copies')).toEqual([]);

    const other = old.open('b');
    old.write(other, 'last words');
    await sim.run(100);
    await browser.settle(page.notes.forget());
    await sim.run(100);
    expect([browser.server.text('b'), old.snapshot.status]).toEqual(['last words', 'forgotten']);
  });
});
