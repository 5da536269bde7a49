// Slow links, and messages that are too large for them or for the server.
import { describe, expect, it } from 'vitest';
import * as Y from 'yjs';
import { runAs } from '../virtual-platform.ts';
import { hasPhoto, listOf, numbered, setPhoto, statusesOf, storedText } from './helpers.ts';
import { SimulatedBrowser } from './simulated-browser.ts';
import type { Kind } from './simulated-server.ts';

const SLOW = 50_000;

/** Each of the documents exists on the server. */
async function start(kind: Kind, names: string[]) {
  const browser = new SimulatedBrowser(kind);
  const { sim, server, network } = browser;
  for (const name of names) server.document(name).getText().insert(0, '.');
  const [page] = await browser.addReady(1);
  network.throttle(SLOW);

  const untilSynced = (name: string, withinMs = 5000) =>
    sim.runUntil(() => page.snapshot.statusOf(name) === 'synced', { withinMs });
  const addPhoto = (name: string, bytes: number) =>
    server.document(name).getMap('files').set('photo', new Uint8Array(bytes));
  const expectSentence = async (name: string, write: (piece: string) => void) => {
    const piece = `<${sim.now}>`;
    write(piece);
    await sim.runUntil(() => server.text(name).includes(piece), { withinMs: 2000 });
  };
  return { browser, sim, server, network, page, untilSynced, addPhoto, expectSentence };
}

it.each(['y-websocket', 'silent'] as const)(
  'Y71b: an emoji whose confirmation is late stays whole, with %s',
  async (kind) => {
    const { browser, sim, network, page, untilSynced } = await start(kind, ['a']);
    const document = page.open('a');
    await untilSynced('a');
    network.throttle(20);
    page.write(document, 'hi 😀');
    await untilSynced('a', 20_000);

    // These make the ledger replace its rows with the leader's document.
    network.throttle(Infinity);
    for (const bytes of [70_000, 70_000, 70_000]) {
      setPhoto(page, document, bytes);
      await sim.run(3000);
    }
    expect(storedText(browser, 'a')).toBe('.hi 😀');
  },
);

describe.each(['y-websocket', 'hocuspocus'] as const)('Y87: %s', (kind) => {
  it('downloads eight documents of 500 kB as fast as the link allows', async () => {
    const names = numbered(8);
    const { browser, sim, network, page, addPhoto, expectSentence } = await start(kind, names);
    for (const name of names) addPhoto(name, 500_000);
    await browser.settle(page.notes.keepOffline(listOf(names)));
    await sim.run(5000);
    await expectSentence('note', (piece) => page.jot('note', piece));

    await sim.runUntil(() => page.snapshot.notDownloaded.length === 0, { withinMs: 77_000 });
    expect(network.downlink.sentBytes).toBeLessThan(4_100_000);
  });

  it.each(['listed', 'open'])('downloads a document of 2 MB that is %s', async (how) => {
    const { browser, sim, network, page, addPhoto, untilSynced, expectSentence } = await start(
      kind,
      ['a', 'note'],
    );
    addPhoto('a', 2_000_000);
    if (how === 'open') page.open('a');
    else await browser.settle(page.notes.keepOffline({ a: 1 }));
    await sim.run(3000);
    await expectSentence('note', (piece) => page.jot('note', piece));

    await untilSynced('a', 100_000);
    await sim.run(11_000);
    expect(network.open).toHaveLength(how === 'open' ? 1 : 0);
  });

  it('gets through five downloads that would all time out together', async () => {
    const names = numbered(5);
    const { browser, sim, page, addPhoto } = await start(kind, names);
    for (const name of names) addPhoto(name, 2_000_000);
    await browser.settle(page.notes.keepOffline(listOf(names)));
    await sim.runUntil(() => page.snapshot.notDownloaded.length === 0, { withinMs: 500_000 });
    expect(page.snapshot.storageError).toBeUndefined();
  });

  it('uploads 2 MB once, gets them back once, and returns to one socket', async () => {
    const { sim, server, network, page, untilSynced } = await start(kind, ['a', 'b']);
    const document = page.open('a');
    page.open('b');
    await untilSynced('a');
    const seen = statusesOf(page, 'b');
    setPhoto(page, document, 2_000_000);
    await sim.runUntil(() => hasPhoto(server.document('a')), { withinMs: 42_000 });
    await untilSynced('a', 42_000);

    await sim.run(11_000);
    expect(network.uplink.sentBytes + network.downlink.sentBytes).toBeLessThan(4_100_000);
    expect(network.open).toHaveLength(kind === 'y-websocket' ? 2 : 1);
    expect([page.snapshot.statusOf('a'), [...seen]]).toEqual(['synced', ['synced']]);
  });

  it.each(['open', 'closed'])('lets sentences pass five photos in %s documents', async (how) => {
    const names = numbered(5);
    const { browser, sim, server, page, expectSentence } = await start(kind, [...names, 'note']);
    const note = page.open('note');
    const documents = names.map((name) => page.open(name));
    await sim.run(2000);
    if (how === 'closed') browser.goOffline();
    await sim.run(100);
    for (const document of documents) setPhoto(page, document, 1_000_000);
    if (how === 'closed') {
      for (const document of documents) page.close(document);
      await sim.run(2000);
      browser.goOnline();
    }

    for (const name of ['x', 'y', 'z']) {
      await expectSentence(name, (piece) => page.jot(name, piece));
      await expectSentence('note', (piece) => page.write(note, piece));
      await sim.run(15_000);
    }
    await sim.runUntil(() => page.snapshot.notUploaded.length === 0, { withinMs: 170_000 });
    expect(names.every((name) => hasPhoto(server.document(name)))).toBe(true);
  });

  it('backs off a hopeless upload, says why, and recovers when the photo is deleted', async () => {
    const { sim, server, page, untilSynced, expectSentence } = await start(kind, ['a', 'note']);
    const document = page.open('a');
    await untilSynced('a');
    setPhoto(page, document, 10_000_000);
    await sim.run(0);
    const seen = statusesOf(page, 'a');

    for (let count = 0; count < 6; count++) {
      await sim.run(301_000);
      await expectSentence('note', (piece) => page.jot('note', piece));
    }
    expect([...seen]).toEqual(['not-uploaded']);
    expect(page.snapshot.storageError).toMatch(/"a" has timed out.*too large for this connection/);
    expect(server.attempts.filter((name) => name === 'a').length).toBeLessThan(8);

    runAs(page.id, () => document.doc.getMap('files').delete('photo'));
    await untilSynced('a', 160_000);
    expect(page.snapshot.storageError).toBeUndefined();
  });

  it('backs off a hopeless download, which delays no other', async () => {
    const names = numbered(20);
    const { browser, sim, server, page, addPhoto } = await start(kind, names);
    addPhoto('d0', 10_000_000);
    await browser.settle(page.notes.keepOffline(listOf(names)));
    await sim.run(5000);
    expect(page.snapshot.notDownloaded).toEqual(['d0']);

    await sim.run(1_800_000);
    expect(page.snapshot.statusOf('d0')).toBe('not-downloaded');
    expect(page.snapshot.storageError).toContain('"d0" has timed out');
    expect(server.attempts.filter((name) => name === 'd0').length).toBeLessThan(9);
  });

  it.each(['open', 'listed'])('lets a sentence pass %s documents that heal', async (how) => {
    const names = numbered(4);
    const context = await start(kind, [...names, 'note']);
    const { browser, sim, server, network, page, addPhoto, expectSentence } = context;
    const restore = server.backUp();
    for (const name of names) addPhoto(name, 500_000);
    network.throttle(Infinity);
    await browser.settle(page.notes.keepOffline(listOf(names, 2)));
    await sim.run(2000);

    network.throttle(SLOW);
    network.drop();
    restore();
    if (how === 'open') for (const name of names) page.open(name);
    else await browser.settle(page.notes.keepOffline(listOf(names, 1)));
    await sim.run(3000);
    await expectSentence('note', (piece) => page.jot('note', piece));
    await sim.runUntil(() => names.every((name) => hasPhoto(server.document(name))), {
      withinMs: 120_000,
    });
  });

  it('retries a large upload soon after the device has slept through it', async () => {
    const { browser, sim, server, network, page, untilSynced } = await start(kind, ['a']);
    const document = page.open('a');
    await untilSynced('a');
    setPhoto(page, document, 500_000);
    for (let count = 0; count < 2; count++) {
      await sim.run(3000);
      browser.suspend(page, 'pause');
      network.drop();
      await sim.run(3_600_000);
      browser.suspend(page, 'resume');
    }
    await sim.runUntil(() => hasPhoto(server.document('a')), { withinMs: 140_000 });
  });

  it('waits no longer than the provider for an edit on a dead socket', async () => {
    const { sim, server, network, page, untilSynced } = await start(kind, ['a']);
    server.document('a').getMap('files').set('photo', new Uint8Array(200_000));
    const document = page.open('a');
    await untilSynced('a', 10_000);

    for (const end of network.open) Object.assign(end, { send: () => undefined, emit: () => true });
    page.write(document, 'milk');
    await sim.runUntil(() => server.text('a') === '.milk', { withinMs: 36_000 });

    await untilSynced('a');
    for (const end of network.open) Object.assign(end, { send: () => undefined, emit: () => true });
    setPhoto(page, document, 200_001);
    await sim.run(0);
    await untilSynced('a', 10_000);
  });

  it.each([60_000, 1_000_000])(
    'refuses only a paste of %i bytes that is too big',
    async (bytes) => {
      const { sim, server, network, page, untilSynced } = await start(kind, ['a', 'b']);
      network.throttle(Infinity);
      server.maxPayload = 50_000;
      const [document, other] = [page.open('a'), page.open('b')];
      await untilSynced('b');
      const seen = statusesOf(page, 'b');

      setPhoto(page, document, bytes);
      for (let count = 0; count < 120; count++) {
        page.write(other, 'x');
        await sim.run(1000);
      }
      expect([page.snapshot.refused, seen.has('refused')]).toEqual([['a'], false]);
      expect(server.text('b')).toHaveLength(121);
      expect(server.attempts.length).toBeLessThan(16);

      runAs(page.id, () => document.doc.getMap('files').delete('photo'));
      await untilSynced('a', 61_000);
    },
  );
});

it('Y87: a large upload reaches a server that does not echo', async () => {
  const { server, page, untilSynced } = await start('silent', ['a']);
  const document = page.open('a');
  await untilSynced('a');
  setPhoto(page, document, 1_000_000);
  await untilSynced('a', 45_000);
  expect(Y.encodeStateAsUpdate(server.document('a')).length).toBeGreaterThan(1_000_000);
});
