import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest';
import { ChromiumFixture, EVENTUALLY } from '../../../../test-support/browsers/chromium-fixture.ts';
import type { Baseline } from '../../../../test-support/in-page/baseline.ts';
import { bundleApp } from '../../../../test-support/site.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import type { DoyenProvider, ProviderOptions } from '../../src/index.ts';
import { HocuspocusServer } from '../hocuspocus-server.ts';
import { type RealServer, serve } from '../real-server.ts';
import type { App } from './app/without-node.ts';

declare const app: App;
declare const baseline: Baseline;
declare const provider: DoyenProvider;
declare const faults: string[];

let server: RealServer;
let chromium: ChromiumFixture;

beforeAll(async () => {
  server = await serve(await bundleApp(new URL('app/without-node.ts', import.meta.url)));
  chromium = await ChromiumFixture.launch(`http://localhost:${server.port}`, 'app');
});

afterAll(async () => {
  await chromium.close();
  await server.close();
});

afterEach(async () => {
  await chromium.closeTabs();
  await expectSockets(0);
  expect(chromium.pageErrors.splice(0)).toEqual([]);
});

function expectSockets(count: number): Promise<void> {
  return expect.poll(() => server.open, EVENTUALLY).toBe(count);
}

/** Gives a tab a `provider`, and records its `faults`. */
async function edit(tab: Page, options: Pick<ProviderOptions, 'room' | 'user' | 'params'>) {
  await tab.evaluate((given) => {
    const provider = app.doyenProvider(new app.Y.Doc(), { url: app.url, ...given });
    const faults: string[] = [];
    provider.on('fault', ({ code }) => faults.push(code));
    Object.assign(globalThis, { provider, faults });
  }, options);
  return tab;
}

async function save(tab: Page, text: string): Promise<void> {
  const room = await tab.evaluate(async (piece) => {
    provider.doc.getText('text').insert(0, piece);
    await provider.whenSynced();
    return provider.room;
  }, text);
  expect(server.text(room)).toContain(text);
}

function warningsOf(tab: Page): string[] {
  const warnings: string[] = [];
  tab.on('console', (message) => message.type() === 'warning' && warnings.push(message.text()));
  return warnings;
}

it.each(['localhost', 'insecure.test'])(
  "Y20: on %s, the guide's first snippet shares one socket, and survives its tab",
  async (host) => {
    const source = readSnippet('docs/guide/yjs.md', 'doyenProvider')
      .replace(/^import .*$/gm, '')
      .replace("'ws://localhost:1234'", 'app.url')
      .replace('my-document', host);
    const script = `(async ({ Y, doyenProvider }) => { ${source}\n globalThis.provider = provider; })(app)`;
    const tabs: Page[] = [];
    for (const count of [1, 2]) {
      const tab = await chromium.open(`http://${host}:${server.port}`);
      await tab.evaluate(script);
      tabs.push(tab);
      const text = await tab.evaluate(() => provider.doc.getText('body').toString());
      expect(text).toBe('Hello'.repeat(count));
    }
    await expectSockets(1);
    await tabs[0]?.close();
    await save(tabs[1] as Page, 'after');
    await expectSockets(1);
  },
);

it('Y20: ten tabs with one document hold one socket, and a second document saves too', async () => {
  const tabs = await Promise.all(Array.from({ length: 10 }, () => chromium.open()));
  await Promise.all(tabs.map((tab) => edit(tab, { room: 'ten' })));
  await Promise.all(tabs.map((tab, at) => save(tab, `<${at}>`)));
  await expectSockets(1);
  await save(await edit(await chromium.open(), { room: 'other' }), 'second');
  await expectSockets(2);
});

it('Y20: two users and two browsers each stay connected behind one gate', async () => {
  const logins = [
    ['home', 'ann'],
    ['home', 'bob'],
    ['work', 'ann'],
  ] as const;
  const tabs: Page[] = [];
  for (const [profile, user] of logins) {
    const tab = await chromium.open(undefined, profile);
    await edit(tab, { room: 'gated', user, params: { token: `s3cret-${user}` } });
    await save(tab, `<${profile} ${user}>`);
    tabs.push(tab);
  }
  for (const [at, tab] of tabs.entries()) await save(tab, `<again ${at}>`);
  expect(server.visits('gated').map(({ closeCode }) => closeCode)).toEqual([0, 0, 0]);
  const locks = await tabs[0]?.evaluate(async () => (await navigator.locks.query()).held);
  expect(locks?.length).toBeGreaterThan(0);
  for (const { name } of locks ?? []) expect(name).not.toMatch(/s3cret|gated|localhost/);
});

it("Y18: one page pools a user's Hocuspocus documents, and never another user's", async () => {
  const hocuspocus = await new HocuspocusServer().start();
  onTestFinished(() => hocuspocus.stop());
  const tab = await chromium.open();
  const open = (room: string, user: string) =>
    tab.evaluate((options) => app.hocuspocusProvider(new app.Y.Doc(), options).whenSynced(), {
      url: hocuspocus.url,
      room,
      user,
      token: 'valid',
    });
  await open('a', 'ann');
  await open('b', 'ann');
  expect(hocuspocus.open).toBe(1);
  await open('c', 'bob');
  expect(hocuspocus.open).toBe(2);
});

it('Y20a: edits, awareness, listeners and whenSynced() work before the join has finished', async () => {
  const tab = await chromium.open();
  const seen = await tab.evaluate(async () => {
    const provider = app.doyenProvider(new app.Y.Doc(), { url: app.url, room: 'early' });
    const look = () => [provider.node !== null, provider.status, provider.unsynced];
    const statuses: string[] = [];
    provider.on('status', ({ status }) => statuses.push(status));
    provider.doc.getText('text').insert(0, 'early');
    provider.awareness.setLocalState({ name: 'ann' });
    const synced = provider.whenSynced();
    const joining = look();
    provider.disconnect();
    const disconnected = look();
    provider.connect();
    provider.reconnect();
    await synced;
    return { joining, disconnected, synced: look(), statuses };
  });
  expect(seen).toEqual({
    joining: [false, 'connecting', 1],
    disconnected: [false, 'disconnected', 1],
    synced: [true, 'connected', 0],
    statuses: ['disconnected', 'connecting', 'connected'],
  });
  expect(server.text('early')).toBe('early');
  await expect.poll(() => server.names('early'), EVENTUALLY).toEqual(['ann']);
  expect(server.visits('early')).toHaveLength(1);
});

it('Y9b, Y20b: a leader that disconnects is replaced, and sends its edits from its next node', async () => {
  const tabs: Page[] = [];
  for (const name of ['a', 'b', 'c']) {
    const tab = await edit(await chromium.open(), { room: 'away' });
    await save(tab, `<${name}>`);
    tabs.push(tab);
  }
  const [leader, , last] = tabs as [Page, Page, Page];
  const warnings = tabs.map(warningsOf);
  const state = await leader.evaluate(() => {
    provider.doc.getText('text').insert(0, '<last>');
    provider.disconnect();
    provider.doc.getText('text').insert(0, '<offline>');
    return [provider.node, provider.unsynced];
  });
  expect(state).toEqual([null, 2]);
  await save(last, '<meanwhile>');
  await expect.poll(() => server.text('away'), EVENTUALLY).toContain('<last>');
  expect(server.text('away')).not.toContain('<offline>');
  await leader.evaluate(() => provider.connect());
  await save(leader, '<back>');
  expect(server.text('away')).toContain('<offline>');
  await expectSockets(1);
  expect(warnings.flat().join()).not.toContain('lock was stolen');
});

it('Y9b, Y20b: a follower can disconnect and connect again', async () => {
  await save(await edit(await chromium.open(), { room: 'follower' }), 'first');
  const tab = await edit(await chromium.open(), { room: 'follower' });
  await save(tab, 'second');
  await tab.evaluate(() => {
    provider.disconnect();
    provider.doc.getText('text').insert(0, 'offline');
    provider.connect();
    return provider.whenSynced();
  });
  expect(server.text('follower')).toContain('offline');
});

it('Y20b: a follower that is destroyed sends the edits that waited behind a large one', async () => {
  await save(await edit(await chromium.open(), { room: 'large' }), 'first');
  const tab = await edit(await chromium.open(), { room: 'large' });
  await save(tab, 'second');
  await tab.evaluate(async () => {
    provider.doc.getMap('files').set('photo', new Uint8Array(1_500_000));
    await null;
    provider.doc.getText('text').insert(0, 'caption');
    provider.destroy();
  });
  await expect.poll(() => server.text('large'), EVENTUALLY).toContain('caption');
});

it('Y15a: a new tab with a valid token takes over from a leader whose token has expired', async () => {
  const hocuspocus = await new HocuspocusServer().start();
  onTestFinished(() => hocuspocus.stop());
  const open = async (token: string) => {
    const tab = await chromium.open();
    await tab.evaluate(
      (options) => {
        Object.assign(globalThis, { provider: app.hocuspocusProvider(new app.Y.Doc(), options) });
      },
      { url: hocuspocus.url, room: 'room', user: 'ann', token },
    );
    return tab;
  };
  const old = await open('stale');
  await old.waitForFunction(() => provider.connectionFault?.code === 'refused');
  await open('valid');
  await old.waitForFunction(() => provider.synced);
});

it('Y20b: StrictMode, two editors of one document and 40 switches leak nothing', async () => {
  const tab = await chromium.open();
  await tab.evaluate(() => app.countPlatform());
  const counts = () => tab.evaluate(() => baseline.counts());
  const before = await counts();
  await tab.evaluate(async () => {
    for (let at = 0; at < 40; at += 1) {
      const options = { url: app.url, room: `switch-${at % 3}` };
      const shared = new app.Y.Doc();
      app.doyenProvider(shared, options).destroy();
      // In turns, the two editors have a document each and share one.
      const docs = [shared, at % 2 ? shared : new app.Y.Doc()];
      const editors = docs.map((doc) => app.doyenProvider(doc, options));
      // Most switches interrupt the join, each at another point.
      if (at % 10 > 1) await new Promise((resolve) => setTimeout(resolve, at));
      else {
        for (const doc of docs) doc.getText('text').insert(0, `<${at}>`);
        await Promise.all(editors.map((editor) => editor.whenSynced()));
      }
      for (const doc of docs) doc.destroy();
    }
  });
  await expect.poll(counts, EVENTUALLY).toEqual(before);
  await expectSockets(0);
  expect(server.text('switch-1').match(/<31>/g)).toHaveLength(2);
});

it('Y20c: a failed join is a fault, and is retried until the tab shares the socket', async () => {
  await save(await edit(await chromium.open(), { room: 'outage' }), 'first');
  const tab = await chromium.open();
  await tab.evaluate(() => {
    const repair = app.breakStorage();
    const provider = app.doyenProvider(new app.Y.Doc(), { url: app.url, room: 'outage' });
    const faults: string[] = [];
    provider.on('fault', ({ code }) => faults.push(`${code} ${provider.status}`) === 2 && repair());
    Object.assign(globalThis, { provider, faults });
  });
  await save(tab, 'second');
  expect(await tab.evaluate(() => faults)).toEqual(Array(2).fill('join-failed connecting'));
  expect(server.visits('outage')).toHaveLength(1);
});

it('Y20c: after site data is cleared, an old tab fails only once, and both tabs save', async () => {
  const old = await edit(await chromium.open(), { room: 'cleared' });
  await save(old, 'before');
  await old.evaluate(() => provider.disconnect());
  const session = await old.context().newCDPSession(old);
  const { origin } = new URL(old.url());
  await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
  const fresh = await edit(await chromium.open(), { room: 'cleared' });
  await save(fresh, 'fresh');
  await old.evaluate(() => provider.connect());
  await old.waitForFunction(() => faults.includes('join-failed'));
  await save(old, 'old');
  await save(fresh, 'again');
  expect(await old.evaluate(() => faults.filter((code) => code === 'join-failed'))).toHaveLength(1);
});

it('Y20c, Y21: with storage that stays broken, a tab logs why and connects by itself', async () => {
  const tab = await chromium.open();
  const warnings = warningsOf(tab);
  await tab.evaluate(() => {
    app.breakStorage();
    const provider = app.doyenProvider(new app.Y.Doc(), { url: app.url, room: 'broken' });
    // Skips the ten seconds of retries.
    const now = performance.now.bind(performance);
    performance.now = () => now() + 10_000;
    Object.assign(globalThis, { provider });
  });
  await save(tab, 'kept');
  expect(warnings.filter((text) => text.includes('join-failed'))).toEqual([
    expect.stringMatching(/\[doyen\] join-failed in document "broken": .*requires IndexedDB/),
  ]);
});
