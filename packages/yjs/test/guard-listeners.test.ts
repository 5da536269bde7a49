import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { Awareness } from 'y-protocols/awareness';
import * as Y from 'yjs';
import { guardListeners } from '../src/index.ts';
import { documentWith, Office } from './autosave/office.ts';

const BUG = new Error('A bug in the app');
function fail(): never {
  throw BUG;
}

let logged: unknown[];
beforeEach(() => {
  logged = [];
  const spy = vi.spyOn(console, 'error').mockImplementation((error) => logged.push(error));
  return () => spy.mockRestore();
});

const EVENTS = [
  'beforeAllTransactions',
  'beforeTransaction',
  'beforeObserverCalls',
  'afterTransaction',
  'afterTransactionCleanup',
  'update',
  'updateV2',
  'afterAllTransactions',
] as const;

/** Each adds a listener, and returns a function that removes it. */
type Listen = (doc: Y.Doc, listener: () => void) => () => void;
const LISTENERS: Record<string, Listen> = {
  observe(doc, listener) {
    doc.getText('text').observe(listener);
    return () => doc.getText('text').unobserve(listener);
  },
  observeDeep(doc, listener) {
    doc.getText('text').observeDeep(listener);
    return () => doc.getText('text').unobserveDeep(listener);
  },
};
for (const name of EVENTS) {
  LISTENERS[name] = (doc, listener) => {
    doc.on(name, listener);
    return () => doc.off(name, listener);
  };
}

const EDITS: Record<string, (doc: Y.Doc) => void> = {
  direct: (doc) => doc.getText('text').insert(0, 'a'),
  transaction: (doc) => doc.transact(() => doc.getText('text').insert(0, 'a')),
  remote: (doc) => Y.applyUpdate(doc, Y.encodeStateAsUpdate(documentWith('a'))),
};

describe.each(Object.entries(LISTENERS))('%s', (_name, listen) => {
  test.each(Object.entries(EDITS))('Y23: one that throws stops no other (%s)', (_kind, edit) => {
    const doc = new Y.Doc();
    const [binding, onUpdate] = [vi.fn(), vi.fn()];
    const removeEarlier = listen(doc, fail);
    guardListeners(doc);
    edit(doc);
    const removeLater = listen(doc, () => fail());
    listen(doc, binding);
    doc.on('update', onUpdate);

    edit(doc);
    expect(logged).toEqual([BUG, BUG, BUG]);

    removeEarlier();
    edit(doc);
    removeLater();
    edit(doc);
    expect(logged).toEqual([BUG, BUG, BUG, BUG]);
    expect([binding.mock.calls.length, onUpdate.mock.calls.length]).toEqual([3, 3]);
  });
});

test('Y23: covers nested types, their ancestors, and edits that observers make', () => {
  const doc = new Y.Doc();
  guardListeners(doc);
  const root = doc.getMap('root');
  const text = root.set('list', new Y.Map<Y.Text>()).set('text', new Y.Text());
  root.observeDeep(fail);
  text.observe(() => doc.getArray('log').push([text.length]));
  doc.getArray('log').observe(fail);

  text.insert(0, 'a');
  expect([logged, doc.getArray('log').toArray()]).toEqual([[BUG, BUG], [1]]);
});

test('Y23: covers earlier, later and reloaded subdocuments', () => {
  const doc = new Y.Doc();
  const pages = doc.getMap<Y.Doc>('pages');
  pages.set('earlier', new Y.Doc()).getMap('pages').set('nested', new Y.Doc());
  guardListeners(doc);
  doc.on('subdocs', fail);
  pages.set('later', new Y.Doc());
  pages.set('reloaded', new Y.Doc()).destroy();

  logged.length = 0;
  for (const subdoc of [...pages.values(), ...(pages.get('earlier')?.subdocs ?? [])]) {
    subdoc.on('update', fail);
    subdoc.getText().insert(0, 'a');
  }
  expect(logged).toEqual([BUG, BUG, BUG, BUG]);
});

test('Y23: covers an awareness, once(), undo and destroy()', () => {
  const doc = new Y.Doc();
  doc.on('destroy', fail);
  const awareness = new Awareness(doc);
  const undoManager = new Y.UndoManager(doc.getText());
  guardListeners(doc, awareness);
  guardListeners(doc, awareness);

  const onUpdate = vi.fn();
  awareness.once('change', fail);
  awareness.on('update', onUpdate);
  awareness.setLocalStateField('cursor', 1);
  expect(onUpdate).toHaveBeenCalledOnce();

  doc.getText().insert(0, 'a');
  doc.once('update', fail);
  undoManager.undo();
  undoManager.redo();
  doc.destroy();
  expect([doc.getText().toString(), awareness.getLocalState()]).toEqual(['a', null]);
  expect(logged).toEqual([BUG, BUG, BUG]);
});

test('Y23: leaves the results and errors of a transaction, and other documents, alone', () => {
  const [doc, other] = [new Y.Doc(), new Y.Doc()];
  guardListeners(doc, null);
  expect(doc.transact(() => 7)).toBe(7);
  expect(() => doc.transact(fail)).toThrow(BUG);
  expect(() => Y.applyUpdate(doc, Uint8Array.of(9))).toThrow();

  other.on('update', fail);
  expect(() => other.getText().insert(0, 'a')).toThrow(BUG);
  expect(logged).toEqual([]);
});

test('Y23a: in a browser, the error goes to reportError()', () => {
  const reportError = vi.fn();
  vi.stubGlobal('indexedDB', {});
  vi.stubGlobal('reportError', reportError);
  onTestFinished(() => void vi.unstubAllGlobals());
  const doc = new Y.Doc();
  guardListeners(doc);
  doc.on('update', fail);

  doc.getText().insert(0, 'a');
  expect([reportError.mock.calls, logged]).toEqual([[[BUG]], []]);
});

test('Y23: an invalid argument is rejected by name', () => {
  expect(() => guardListeners({} as never)).toThrow(/doc must be a Y.Doc/);
  expect(() => guardListeners(new Y.Doc(), {} as never)).toThrow(/awareness must be/);
});

test.each(Object.entries(LISTENERS))(
  "Y23b: a provider's document is loaded, synced and saved, although %s throws",
  async (_name, listen) => {
    const office = await Office.start({ nodes: 2 });
    office.documents.set('notes', Y.encodeStateAsUpdate(documentWith('Title ')));
    const doc = new Y.Doc();
    listen(doc, fail);
    const author = office.open('n1', 'notes', doc);
    const [colleague] = await office.openAll('n2');

    for (const editor of [author, colleague, author]) {
      editor.type(editor.id);
      await office.sim.run(200);
    }
    expect([author.saving.status, colleague.text.toString()]).toEqual(['saving', 'Title n1n2n1']);
    await office.until(author, 'saved');
    expect(office.stored()).toBe('Title n1n2n1');

    // A member's update causes a fault, and a local edit an error (Y23a).
    expect(author.faults).toContainEqual(expect.objectContaining({ member: 'n2', cause: BUG }));
    expect(logged).toContain(BUG);
  },
);
