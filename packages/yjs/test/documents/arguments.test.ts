import { describe, expect, it, vi } from 'vitest';
import { WebsocketProvider } from 'y-websocket';
import { sharedDocuments } from '../../src/index.ts';
import { SimulatedBrowser } from './simulated-browser.ts';

const factory = () => () => ({ awareness: null, destroy: () => undefined });

describe('Y83: an invalid argument gets an error that says what to pass', () => {
  const notesOf = sharedDocuments('notes', factory);
  const notes = notesOf('ann');

  it.each([
    [() => sharedDocuments(factory), /name must be/],
    [() => sharedDocuments('notes', {}), /factory must be a function/],
    [() => notesOf(undefined), /the user's id must be .*got undefined/],
    [() => notesOf(''), /the user's id must be/],
    [() => notesOf(42), /got 42\. Pass a string/],
    [() => notesOf('x'.repeat(120)), /Use an id, and never a token/],
    [() => notes.open(7), /open\(\): the document's name must be a string .*got 7/],
    [() => notes.open(''), /must be a string of 1 to/],
    [() => notes.open('a\0b'), /valid characters/],
    [() => notes.subscribe(), /listener must be a function/],
  ])('%s throws', (call, message) => expect(call).toThrow(message));

  it.each([
    [() => notes.keepOffline(['a']), /as in \{ groceries: 17 \}, got an array/],
    [() => notes.keepOffline(new Map([['a', 1]])), /a plain object/],
    [() => notes.keepOffline({ a: new Date() }), /version of "a" must be a string or a number/],
    [() => notes.keepOffline({ a: Number.NaN }), /got NaN/],
    [() => notes.keepOffline({ a: undefined }), /got undefined/],
    [() => notes.remove(null), /remove\(\): the document's name/],
    [() => notes.forget({ discardEdits: 'yes' }), /true or false/],
    [() => notes.forget({ discard: true }), /discard/],
  ])('%s rejects', (call, message) => expect(call()).rejects.toThrow(message));
});

it.each([
  [() => ({ destroy: () => undefined }), /must return a HocuspocusProvider .*got Object/],
  [() => undefined, /got undefined/],
  [
    () => ({ forceSync: () => undefined, attach: () => undefined, destroy: () => undefined }),
    /older than version 4.*Upgrade @hocuspocus\/provider/,
  ],
  [
    (name, doc) => new WebsocketProvider('ws://server', name, doc, { connect: false }),
    /pass disableBc: true/,
  ],
  [
    (name, doc) => {
      const options = { connect: false, disableBc: true };
      const provider = new WebsocketProvider('ws://server', name, doc, options);
      return Object.assign(provider, { unconfirmedUpdates: [] });
    },
    /is for Yjs 14.*instead of @y\/websocket/,
  ],
])('Y83a: an unsupported provider is named at once (%#)', async (create, message) => {
  const browser = new SimulatedBrowser();
  browser.wrapFactory = () => () => create;
  browser.add().open('a');
  await browser.sim.run(200);
  expect(browser.errors.splice(0).map(String)).toEqual([expect.stringMatching(message)]);
});

it('Y74: a provider that connects after its document has closed is disconnected', async () => {
  const browser = new SimulatedBrowser('y-websocket');
  // Like y-partyserver's, it first waits for its token.
  class LateProvider extends WebsocketProvider {
    override connect() {
      setTimeout(() => super.connect(), 1000);
    }
  }
  const options = { disableBc: true, WebSocketPolyfill: browser.network.WebSocket };
  browser.wrapFactory = () => () => (name, doc) => new LateProvider('ws://x', name, doc, options);
  const [page] = await browser.addReady(1);
  const document = page.open('a');
  await browser.sim.run(500);
  page.close(document);
  await browser.sim.run(40_000);
  expect(browser.network.ends).toEqual([]);
});

it('Y83a: so is an asynchronous factory', async () => {
  const browser = new SimulatedBrowser();
  browser.wrapFactory = (real) => async (context) => () => real(context);
  browser.add().open('a');
  await browser.sim.run(200);
  expect(String(browser.errors.splice(0))).toContain('not a promise');
});

it('Y80a: on a server, nothing runs and no user is remembered', async () => {
  const run = vi.fn(factory);
  const notesOf = sharedDocuments('notes', run);
  const notes = notesOf('ann');
  const listener = vi.fn();
  notes.subscribe(listener)();
  notes.reopen();

  expect(listener.mock.calls).toEqual([[notes.getServerSnapshot()]]);
  expect(notes.getSnapshot()).toMatchObject({ status: 'starting', notUploaded: [] });
  expect(() => notes.open('a')).toThrow(expect.objectContaining({ code: 'unsupported' }));
  await expect(notes.keepOffline({})).rejects.toMatchObject({ code: 'unsupported' });
  expect([run.mock.calls, notesOf('ann') === notes]).toEqual([[], false]);
});

it('Y81: too many listed or open documents are refused', async () => {
  const browser = new SimulatedBrowser();
  const page = browser.add();
  const names = Array.from({ length: 10_001 }, (_, index) => [`d${index}`, 1]);
  await expect(page.notes.keepOffline(Object.fromEntries(names))).rejects.toThrow(/limit is 10000/);

  const [first] = names.slice(0, 1000).map(([name]) => page.open(String(name)));
  expect(() => page.open('more')).toThrow(expect.objectContaining({ code: 'busy' }));
  page.close(first);
  expect(() => page.open('more')).not.toThrow();
});

it('Y72: a name is only a name', async () => {
  const browser = new SimulatedBrowser('y-websocket');
  const [page] = await browser.addReady(1);
  const names = ['__proto__', 'constructor', 'a/b'];
  browser.goOffline();
  await browser.settle(page.notes.keepOffline(Object.fromEntries(names.map((name) => [name, 0]))));
  expect(page.snapshot.notDownloaded.toSorted()).toEqual(names.toSorted());

  browser.goOnline();
  await browser.sim.runUntil(() => page.snapshot.notDownloaded.length === 0);
  expect(browser.server.attempts.toSorted()).toEqual(names.toSorted());
});

it('Y70: `using` closes a document, and keeps its edit', async () => {
  const browser = new SimulatedBrowser();
  const page = browser.add();
  {
    using document = page.open('a');
    page.write(document, 'milk');
  }
  expect(page.documents.size).toBe(0);
  await browser.sim.runUntil(() => browser.server.text('a') === 'milk');
});
