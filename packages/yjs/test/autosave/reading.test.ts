// Documents that are opened from a local copy while the endpoint cannot be reached.
import { setMaxListeners } from 'node:events';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as Y from 'yjs';
import { heapBytes } from '../../../../test-support/heap.mjs';
import { autosave, doyenProvider, mergeSave } from '../../src/index.ts';
import { runAs } from '../virtual-platform.ts';
import { corrected, documentWith, Office } from './office.ts';

const COPY = Y.encodeStateAsUpdate(documentWith('Title'));

async function start() {
  const office = await Office.start({ nodes: 2 });
  vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  const window = new EventTarget();
  setMaxListeners(0, window);
  vi.stubGlobal('window', window);
  onTestFinished(() => void vi.unstubAllGlobals());
  /** Who has sent each request, and which logins the endpoint accepts. Others get no answer. */
  const server = { senders: [] as string[], logins: new Set<string>() };

  /** The function is created out here, where it cannot hold a document in memory. */
  const fetchAs = (login: string) => async (url: string, init: RequestInit) => {
    server.senders.push(login);
    await office.sim.sleep(20);
    if (!server.logins.has(login)) throw new TypeError('Failed to fetch');
    const merged = mergeSave(office.documents.get(url) ?? null, init.body as Uint8Array);
    if (merged) office.documents.set(url, merged.stored);
    return new Response(merged?.reply);
  };

  /** Opens and closes a document, and returns what it held, as a local copy would keep it. */
  function visit({ id = 'n1', login = 'ann', url = 'notes', copy = COPY, typed = '' } = {}) {
    return runAs(id, () => {
      const doc = new Y.Doc();
      const provider = doyenProvider(doc, { node: office.sim.node(id), room: 'notes' });
      autosave(provider, { url, fetch: fetchAs(login) });
      Y.applyUpdate(doc, copy, 'local copy');
      doc.getText('text').insert(doc.getText('text').length, typed);
      doc.destroy();
      return Y.encodeStateAsUpdate(doc);
    });
  }

  function wouldWarn(): boolean {
    const event = new Event('beforeunload', { cancelable: true });
    // Node's `returnValue` is read-only.
    window.dispatchEvent(Object.defineProperty(event, 'returnValue', { writable: true }));
    return event.defaultPrevented;
  }

  async function requestsPerMinute(): Promise<number> {
    await office.sim.run(30_000);
    server.senders.length = 0;
    await office.sim.run(60_000);
    return server.senders.length;
  }

  return { office, server, visit, wouldWarn, requestsPerMinute };
}

test('Y58a: 60 readings retry no more than two, and the copy is saved', async () => {
  const { office, server, visit, wouldWarn, requestsPerMinute } = await start();
  for (let count = 0; count < 60; count += 1) visit();
  expect(await requestsPerMinute()).toBeLessThanOrEqual(16);
  expect(wouldWarn()).toBe(false);

  server.logins.add('ann');
  expect(await office.untilStored('Title')).toBeLessThan(8200);
});

test('Y58: a closed document is not kept parsed', async () => {
  const { office, visit } = await start();
  const doc = new Y.Doc();
  for (let count = 0; count < 5000; count += 1) doc.getText('text').insert(0, 'word ');
  const copy = Y.encodeStateAsUpdate(doc);
  visit({ copy });
  await office.sim.run(3000);

  const before = heapBytes().bytes;
  for (let count = 0; count < 20; count += 1) visit({ copy, typed: 'x' });
  await office.sim.run(3000);
  expect((heapBytes().bytes - before) / 20).toBeLessThan(3 * copy.length);
});

test('Y58a: a visit with edits stays, keeps its warning, and uses only its own login', async () => {
  const { office, server, visit, wouldWarn } = await start();
  visit({ login: 'bob' });
  const copy = visit({ typed: ' by Ann' });
  for (let count = 0; count < 3; count += 1) visit({ login: 'bob' });
  visit({ login: 'eve', copy });
  expect(wouldWarn()).toBe(true);

  server.logins.add('bob');
  await office.sim.run(20_000);
  expect([office.stored(), wouldWarn()]).toEqual(['Title', true]);
  server.logins.add('ann');
  await office.sim.run(20_000);
  expect([office.stored(), wouldWarn()]).toEqual(['Title by Ann', false]);
});

test.each(['ann', 'eve'])('Y58a: the first and the last login can save (%s)', async (login) => {
  const { office, server, visit } = await start();
  for (const each of ['ann', 'bob', 'bob', 'eve']) visit({ login: each });
  await office.sim.run(20_000);
  server.logins.add(login);
  expect(await office.untilStored('Title')).toBeLessThan(8200);
});

test('Y58a: a visit stays if the later ones lack a deletion, or have another URL', async () => {
  const { office, server, visit } = await start();
  const doc = new Y.Doc();
  Y.applyUpdate(doc, COPY);
  doc.getText('text').delete(0, 1);
  visit();
  visit({ copy: Y.encodeStateAsUpdate(doc) });
  visit();
  for (const url of ['one', 'two', 'three']) visit({ url });

  await office.sim.run(20_000);
  server.logins.add('ann');
  await office.sim.run(10_000);
  const stored = ['notes', 'one', 'two', 'three'].map((url) => office.stored(url));
  expect(stored).toEqual(['itle', 'Title', 'Title', 'Title']);
});

test("Y58: a crashed page's closed documents do not slow down another's", async () => {
  const { office, server, visit } = await start();
  for (let count = 0; count < 300; count += 1) visit({ id: 'n2', url: `${count}`, typed: 'x' });
  await office.sim.run(3000);
  office.sim.crash('n2');

  visit({ typed: '!' });
  await office.sim.run(20_000);
  server.logins.add('ann');
  expect(await office.untilStored('Title!')).toBeLessThan(8200);
});

test('Y58, Y58a: closed documents whose nodes have left share one backlog', async () => {
  const { office, server, visit, requestsPerMinute } = await start();
  // In the simulator, a node that has left takes its page's timers with it.
  vi.spyOn(office.sim, 'ids', 'get').mockReturnValue([]);
  for (const id of ['n1', 'n2']) {
    for (let count = 0; count < 3; count += 1) visit({ id });
    for (let count = 0; count < 100; count += 1) visit({ id, login: 'bob', url: id + count });
    await office.outcomeOf(office.sim.node(id).leave());
  }

  expect(await requestsPerMinute()).toBeLessThanOrEqual(820);
  expect(server.senders.filter((login) => login === 'ann').length).toBeLessThanOrEqual(8);
  server.logins.add('ann').add('bob');
  await office.sim.run(17_000);
  expect(office.documents.size).toBe(201);
});

test.each(['before', 'after'])(
  'Y59a: a copy that is loaded %s autosave() starts causes no warning, but a deletion does',
  async (order) => {
    const { office, wouldWarn } = await start();
    office.condition = 'offline';
    const doc = new Y.Doc();
    if (order === 'before') Y.applyUpdate(doc, corrected(3));
    const editor = office.open('n1', 'notes', doc);
    if (order === 'after') Y.applyUpdate(doc, corrected(3));
    await office.sim.run(3000);
    expect(wouldWarn()).toBe(false);

    editor.act(() => editor.text.delete(0, 1));
    expect(wouldWarn()).toBe(true);
  },
);

test('Y59a: applied edits cause the warning once the server is known to lack them', async () => {
  const { office, wouldWarn } = await start();
  const [editor] = await office.openAll('n1');
  office.condition = 'offline';
  editor.act(() => Y.applyUpdate(editor.doc, COPY));
  expect(wouldWarn()).toBe(true);
});

test('Y59a: text that was written before autosave() started causes the warning', async () => {
  const { office, wouldWarn } = await start();
  office.condition = 'offline';
  office.open('n1', 'notes', documentWith('Draft'));
  expect(wouldWarn()).toBe(true);
});
