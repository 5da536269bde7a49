import { describe, expect, test, vi } from 'vitest';
import * as Y from 'yjs';
import { UnsavedEdits } from '../../src/autosave/unsaved-edits.ts';
import { editsOf } from '../../src/base/edits.ts';
import { autosave } from '../../src/index.ts';
import { timerCount } from '../virtual-platform.ts';
import { documentWith, Office } from './office.ts';

describe('whenLoaded()', () => {
  test('Y56: outlasts an outage', async () => {
    const office = await Office.start({ nodes: 1 });
    office.documents.set('notes', Y.encodeStateAsUpdate(documentWith('Title')));
    office.condition = 503;
    const editor = office.open('n1');
    const loaded = editor.saving.whenLoaded().then(() => editor.text.toString());

    await office.sim.run(60_000);
    office.condition = 'ok';
    await office.outcomeOf(loaded);
    expect(await loaded).toBe('Title');
  });

  test('Y56: rejects on a refusal, and tries again immediately at the next call', async () => {
    const office = await Office.start({ nodes: 1 });
    office.condition = 401;
    const { saving } = office.open('n1');
    expect(await office.outcomeOf(saving.whenLoaded())).toBe('access-denied');

    office.condition = 'ok';
    const startedAt = office.sim.now;
    expect(await office.outcomeOf(saving.whenLoaded())).toBe('resolved');
    expect(office.sim.now - startedAt).toBeLessThan(100);
  });

  test('Y56: rejects when its signal aborts, or the autosave is destroyed', async () => {
    const office = await Office.start({ nodes: 1 });
    office.condition = 'hang';
    const { saving } = office.open('n1');
    const controller = new AbortController();
    const [aborted, destroyed] = [saving.whenLoaded(controller), saving.whenLoaded()];

    controller.abort('no longer needed');
    await expect(aborted).rejects.toBe('no longer needed');
    saving.destroy();
    await expect(destroyed).rejects.toMatchObject({ code: 'left' });
    await expect(saving.whenLoaded()).rejects.toMatchObject({ code: 'left' });
  });
});

describe('flush()', () => {
  test('Y56: saves what was typed during a pending request, also on a follower', async () => {
    const office = await Office.start();
    const [, author] = await office.openAll('n1', 'n2');
    author.type('a');
    void author.saving.flush();
    author.type('b');

    const startedAt = office.sim.now;
    expect(await office.outcomeOf(author.saving.flush())).toBe('resolved');
    expect([office.stored(), office.sim.now - startedAt]).toEqual(['ab', 80]);
  });

  test.each([
    [401, 'access-denied', 100],
    ['offline', 'save-failed', 100],
    ['hang', 'timeout', 20_100],
  ] as const)('Y56: rejects on %s with %s, within %d ms', async (condition, code, withinMs) => {
    const office = await Office.start({ nodes: 1 });
    const [editor] = await office.openAll('n1');
    office.condition = condition;
    expect(await office.outcomeOf(editor.saving.flush())).toBe('resolved');

    editor.type('a');
    await office.sim.run(1010);
    const startedAt = office.sim.now;
    expect(await office.outcomeOf(editor.saving.flush())).toBe(code);
    expect(office.sim.now - startedAt).toBeLessThan(withinMs);
  });
});

describe.each(['flush', 'destroy'] as const)('%s()', (method) => {
  test('Y56: does not wait for a request that was lost', async () => {
    const office = await Office.start({ nodes: 1 });
    const [editor] = await office.openAll('n1');
    office.condition = 'hang';
    editor.type('text');
    await office.until(editor, 'timeout');

    office.condition = 'ok';
    void editor.act(() => editor.saving[method]());
    expect(await office.untilStored('text')).toBeLessThan(100);
  });

  test('Y56: saves the edit whose observer calls it', async () => {
    const office = await Office.start({ nodes: 1 });
    const [editor] = await office.openAll('n1');
    editor.text.observe(() => void editor.saving[method]());
    editor.type('text');
    expect(await office.untilStored('text')).toBeLessThan(100);
  });
});

describe('closing a document', () => {
  test('Y57: saves it immediately, and then leaves no timer', async () => {
    const office = await Office.start();
    const [, author] = await office.openAll('n1', 'n2');
    author.provider.disconnect();
    author.type('text');
    author.act(() => author.doc.destroy());

    expect(await office.untilStored('text')).toBeLessThan(100);
    await office.sim.run(100);
    expect([timerCount('n2'), author.statuses.at(-1)]).toEqual([0, 'saving']);
  });

  test('Y57: saves it after an outage, without affecting the status of the next one', async () => {
    const office = await Office.start({ nodes: 1 });
    vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    office.condition = 'offline';
    const first = office.open('n1', 'first');
    first.type('one');
    first.act(() => first.doc.destroy());
    const second = office.open('n1', 'second');
    second.type('x'.repeat(2000));

    await office.sim.run(60_000);
    office.condition = 'ok';
    office.maxBytes = 1000;
    expect(await office.untilStored('one', 'first')).toBeLessThan(8200);
    await office.sim.run(10_000);
    expect([first.statuses, second.statuses]).toEqual([[], ['save-failed', 'too-large']]);
  });

  test.each([
    ['loading', 'ok'],
    ['saving', 'ok'],
    ['saving', 503],
  ] as const)(
    'Y57: saves nothing that follows, if it was %s and gets %s',
    async (phase, condition) => {
      const office = await Office.start({ nodes: 1 });
      const editor = office.open('n1', 'notes', documentWith('a'));
      await office.sim.run(phase === 'loading' ? 10 : 3000);
      office.condition = condition;
      editor.type('b');
      void editor.saving.flush().catch(() => undefined);
      editor.type('c');

      editor.act(() => editor.saving.destroy());
      editor.text.delete(0, 3);
      editor.type('the next note');
      await office.sim.run(1000);
      office.condition = 'ok';
      await office.sim.run(10_000);
      expect(office.stored()).toBe('abc');
    },
  );

  test('Y57: applies no reply that arrives afterward', async () => {
    const office = await Office.start({ nodes: 1 });
    office.documents.set('notes', Y.encodeStateAsUpdate(documentWith('Title')));
    const editor = office.open('n1');
    await office.sim.run(10);
    editor.act(() => editor.saving.destroy());
    await office.sim.run(1000);
    expect([office.requests.length, editor.text.toString()]).toEqual([1, '']);
    await expect(editor.saving.whenLoaded()).rejects.toMatchObject({ code: 'left' });
  });

  test('Y57: still sends the deleted text of a document with gc: false', async () => {
    const office = await Office.start({ nodes: 1 });
    const editor = office.open('n1', 'notes', new Y.Doc({ gc: false }));
    await office.sim.run(3000);
    editor.type('history');
    editor.text.delete(0, 7);
    editor.act(() => editor.saving.destroy());
    expect(new TextDecoder().decode(office.requests.at(-1)?.init.body as Uint8Array)).toContain(
      'history',
    );
  });

  test.each([
    [401, false],
    [403, false],
    [404, false],
    [404, true],
  ])('Y57: outlasts %i for 29 s (cookies: %s)', async (status, usesCookies) => {
    const office = await Office.start({ nodes: 1 });
    const editor = office.attach(office.cluster.open('n1', 'notes'), { usesCookies });
    await office.sim.run(3000);
    office.condition = status;
    editor.type('text');
    editor.act(() => editor.doc.destroy());
    await office.sim.run(29_000);

    office.condition = 'ok';
    expect(await office.untilStored('text')).toBeLessThan(1200);
  });

  test("Y57: never sends Ann's text with Bob's cookie, even if her error was hidden", async () => {
    const office = await Office.start();
    vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    const ann = office.attach(office.cluster.open('n1', 'notes'), { usesCookies: true });
    const [colleague] = await office.openAll('n2');
    office.conditions.set('n1', 401);
    colleague.type('a');
    await office.untilStored('a');
    await office.sim.run(100);

    ann.provider.disconnect();
    ann.type('b');
    ann.act(() => ann.doc.destroy());
    await office.sim.run(100);
    office.conditions.clear();
    await office.sim.run(60_000);
    expect(office.stored()).toBe('a');
  });

  test.each([
    [401, true, 100],
    [403, true, 100],
    [413, false, 100],
    [403, false, 30_200],
    [404, true, 30_200],
  ])(
    'Y57: gives up at %i (cookies: %s) within %i ms, logs that, and can still flush()',
    async (status, usesCookies, ms) => {
      const office = await Office.start({ nodes: 1 });
      const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
      const editor = office.attach(office.cluster.open('n1', 'notes'), { usesCookies });
      await office.sim.run(3000);
      office.condition = status;
      editor.type('text');
      await office.sim.runUntil(() => editor.saving.status === 'error');
      editor.act(() => editor.doc.destroy());
      await office.sim.run(ms);
      expect([timerCount('n1'), warn.mock.calls.length]).toEqual([0, 1]);

      office.condition = 'ok';
      expect(await office.outcomeOf(editor.saving.flush())).toBe('resolved');
      expect(office.stored()).toBe('text');
    },
  );

  test.each(['provider', 'node'])('Y57: is not implied by the end of its %s', async (what) => {
    const office = await Office.start();
    const [, author] = await office.openAll('n1', 'n2');
    if (what === 'provider') author.provider.destroy();
    else await office.outcomeOf(author.provider.node.leave());
    // In the simulator, a node that has left takes its page's timers with it.
    vi.spyOn(office.sim, 'ids', 'get').mockReturnValue([]);

    author.text.insert(0, 'text');
    expect(await office.untilStored('text')).toBeLessThan(1100);
  });

  test('Y58: no closed document is given up in an outage, and more of them retry no faster', async () => {
    const office = await Office.start({ nodes: 1 });
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    office.condition = 'offline';
    for (let index = 0; index < 200; index += 1) {
      const editor = office.open('n1', `document ${index}`);
      editor.type('text');
      editor.act(() => editor.doc.destroy());
    }
    await office.sim.run(30_000);
    office.requests.length = 0;
    await office.sim.run(32_000);
    expect(office.requests.length).toBeLessThanOrEqual(400);

    office.condition = 'ok';
    await office.sim.run(17_000);
    expect([office.documents.size, timerCount('n1'), warn.mock.calls]).toEqual([200, 0, []]);
  });

  test('Y58: tracking an hour of unsaved typing takes a bounded number of batches', async () => {
    const office = await Office.start({ nodes: 0 });
    const [doc, unsaved] = [new Y.Doc(), new UnsavedEdits()];
    doc.on('afterTransaction', (change) => unsaved.add(editsOf(change), { isOwn: true }));
    const receipts: Y.Snapshot[] = [];
    for (let second = 0; second < 3600; second += 1) {
      doc.getText('text').insert(0, 'x');
      receipts.push(Y.createSnapshot(Y.createDeleteSet(), new Map([[doc.clientID, second + 1]])));
      await office.sim.run(1000);
    }

    const times = new Set([unsaved.since]);
    for (const receipt of receipts.slice(0, -1)) {
      unsaved.extendReceipt(receipt);
      times.add(unsaved.since);
    }
    expect([times.size, unsaved.hasOwn]).toEqual([32, true]);
  });
});

describe('in a page', () => {
  function stubPage() {
    const window = new EventTarget();
    const document = Object.assign(new EventTarget(), { hidden: false });
    vi.stubGlobal('window', window);
    vi.stubGlobal('document', document);
    vi.stubGlobal('addEventListener', window.addEventListener.bind(window));

    return {
      window,
      hide: () =>
        Object.assign(document, { hidden: true }).dispatchEvent(new Event('visibilitychange')),
      wouldWarn() {
        const event = new Event('beforeunload', { cancelable: true });
        // Node's `returnValue` is read-only.
        window.dispatchEvent(Object.defineProperty(event, 'returnValue', { writable: true }));
        return event.defaultPrevented;
      },
    };
  }

  test("Y59: warns only while this page's own edits can still be saved", async () => {
    const office = await Office.start();
    vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    const other = office.open('n1');
    const page = stubPage();
    const [editor] = await office.openAll('n2');
    office.condition = 'offline';

    other.type('a');
    await office.sim.run(100);
    expect(page.wouldWarn()).toBe(false);
    editor.type('b');
    expect(page.wouldWarn()).toBe(true);

    editor.act(() => editor.doc.destroy());
    await office.sim.run(20_000);
    expect(page.wouldWarn()).toBe(true);
    office.condition = 413;
    await office.sim.run(20_000);
    expect(page.wouldWarn()).toBe(false);
  });

  test('Y59: a remount, as under StrictMode, leaves no warning behind', async () => {
    const office = await Office.start({ nodes: 1 });
    const page = stubPage();
    const first = office.open('n1', 'notes', documentWith('text'));
    first.saving.destroy();
    const second = office.attach(first);

    await office.sim.run(1000);
    expect([second.saving.status, page.wouldWarn()]).toEqual(['saved', false]);
  });

  test('Y59: sends a request that outlives it on being hidden, or closed in the background', async () => {
    const office = await Office.start({ nodes: 1 });
    const page = stubPage();
    const [editor] = await office.openAll('n1');
    office.condition = 'hang';
    editor.type('a');
    await office.sim.run(2000);
    office.condition = 'ok';
    office.requests.length = 0;

    page.hide();
    editor.type('b');
    page.window.dispatchEvent(new Event('pagehide'));
    expect(office.requests.map(({ init }) => init.keepalive)).toEqual([true, true]);
    expect(await office.untilStored('ab')).toBeLessThan(100);
  });

  test('Y59: leaves the quota for keepalive requests to the save at closing', async () => {
    const office = await Office.start({ nodes: 1 });
    const page = stubPage();
    const [editor] = await office.openAll('n1');
    page.hide();
    office.condition = () => new Response('Try later', { status: 503 });
    office.requests.length = 0;
    editor.type('a');
    await office.until(editor, 'save-failed');
    const { cause } = editor.saving.error as Error;
    expect(await (cause as Response).text()).toBe('Try later');

    await office.sim.run(7000);
    page.window.dispatchEvent(new Event('pagehide'));
    expect(office.requests.map(({ init }) => init.keepalive)).toEqual([true, false, false, true]);
  });

  test('Y53: retries as soon as the browser is online again', async () => {
    const office = await Office.start({ nodes: 1 });
    const page = stubPage();
    const [editor] = await office.openAll('n1');
    office.condition = 'offline';
    editor.type('a');
    await office.sim.run(17_000);

    office.condition = 'ok';
    page.window.dispatchEvent(new Event('online'));
    expect(await office.untilStored('a')).toBeLessThan(100);
  });
});

test('Y55: an invalid argument is rejected by name', async () => {
  const office = await Office.start({ nodes: 1 });
  const { doc, provider, saving } = office.open('n1');
  const call =
    (...args: unknown[]) =>
    () =>
      Reflect.apply(autosave, null, args);

  expect(call(doc, { url: '/' })).toThrow(/provider must be the result of doyenProvider/);
  expect(call(provider, '/')).toThrow(/options must be/);
  expect(call(provider, {})).toThrow(/url must be/);
  expect(call(provider, { url: '/', fetch: {} })).toThrow(/fetch must be/);
  expect(call(provider, { url: '/', signal: null })).toThrow(TypeError);
  await expect(saving.flush({ signal: 1 } as never)).rejects.toThrow(/signal must be/);
});

test('Y57: `using` destroys autosave and its provider', async () => {
  const office = await Office.start({ nodes: 1 });
  const editor = office.open('n1');
  await office.outcomeOf(editor.saving.whenLoaded());
  const destroy = vi.spyOn(editor.saving, 'destroy');
  {
    using _provider = editor.provider;
    using _saving = editor.saving;
  }
  expect([destroy.mock.calls.length > 0, editor.provider.shouldConnect]).toEqual([true, false]);
});
