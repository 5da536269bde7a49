// @vitest-environment jsdom
// The real `sharedDocuments()` needs a browser, and runs with this hook in examples/yjs-documents.
import { useDocument } from '@doyen/react';
import { act, cleanup, configure, render, renderHook } from '@testing-library/react';
import { Activity, createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { afterEach, expect, test, vi } from 'vitest';

configure({ reactStrictMode: true });
afterEach(cleanup);

function fakeDocuments(user: string) {
  const opened = new Set<{ id: string; doc: { destroy(): void }; load(): void }>();
  const listeners = new Set<(snapshot: object) => void>();
  let status = 'ready';
  let documentStatus = 'not-downloaded';
  const statusOf = () => documentStatus;

  return {
    ids: () => [...opened].map(({ id }) => id),
    load: () => act(async () => [...opened].map(({ load }) => load())),
    destroyAll: () => act(async () => [...opened].map(({ doc }) => doc.destroy())),
    setStatus(next: string, ofDocument = documentStatus) {
      [status, documentStatus] = [next, ofDocument];
      return act(async () => [...listeners].map((listener) => listener({ status, statusOf })));
    },
    subscribe(listener) {
      listeners.add(listener);
      listener({ status, statusOf });
      return () => listeners.delete(listener);
    },
    open(name: string) {
      if (status === 'forgotten' || !name) throw new Error('Cannot open');
      const { promise, resolve } = Promise.withResolvers<void>();
      const onDestroy: (() => void)[] = [];
      const doc = {
        on: (_event: string, listener: () => void) => onDestroy.push(listener),
        destroy() {
          opened.delete(document);
          resolve();
          for (const listener of onDestroy.splice(0)) listener();
        },
      };
      const document = { id: `${user}/${name}`, doc, whenLoaded: promise, load: resolve };
      opened.add(document);
      return document;
    },
  };
}

function setUp(documents = fakeDocuments('ada'), name = 'a') {
  const seen: (string | undefined)[] = [];
  const hook = renderHook(
    ({ documents, name }) => {
      const id = useDocument(documents, name)?.id;
      seen.push(id);
      return id;
    },
    { initialProps: { documents, name } },
  );
  return { documents, seen, ...hook };
}

test('Y90: returns a document once it has loaded, and closes it on unmount', async () => {
  const { documents, result, unmount } = setUp();
  await act(async () => undefined);
  expect([result.current, documents.ids()]).toEqual([undefined, ['ada/a']]);

  await documents.load();
  expect(result.current).toBe('ada/a');
  unmount();
  expect(documents.ids()).toEqual([]);
});

test.each([
  ['name', (documents) => ({ documents, name: 'b' }), 'ada/b'],
  ['user', () => ({ documents: fakeDocuments('bob'), name: 'a' }), 'bob/a'],
  ['name, if that is null', (documents) => ({ documents, name: null }), undefined],
  ['user, if that is null', () => ({ documents: null, name: 'a' }), undefined],
])('Y90: never returns the previous document for the next %s', async (_, propsOf, id) => {
  const { documents, seen, result, rerender } = setUp();
  await documents.load();
  seen.length = 0;

  const props = propsOf(documents);
  rerender(props);
  await props.documents?.load();
  expect(seen).not.toContain('ada/a');
  expect(result.current).toBe(id);
  expect(documents.ids()).not.toContain('ada/a');

  rerender({ documents, name: 'a' });
  expect(result.current).toBeUndefined();
});

test.each([true, false])(
  'Y90: does not recreate a removed document (loaded: %s)',
  async (isLoaded) => {
    const { documents, result } = setUp();
    if (isLoaded) await documents.load();
    await documents.destroyAll();
    await documents.setStatus('starting');
    expect([result.current, documents.ids()]).toEqual([undefined, []]);
  },
);

test('Y90: opens a removed document again once it has been downloaded', async () => {
  const { documents, result } = setUp();
  await documents.load();
  await documents.destroyAll();
  await documents.setStatus('ready', 'synced');
  await documents.setStatus('ready', 'synced');
  await documents.load();
  expect([result.current, documents.ids()]).toEqual(['ada/a', ['ada/a']]);
});

test('Y90: waits from forget() until reopen()', async () => {
  const { documents, result } = setUp();
  await documents.load();
  await documents.destroyAll();
  await documents.setStatus('forgotten');
  const late = setUp(documents, 'b');
  expect([result.current, late.result.current]).toEqual([undefined, undefined]);

  await documents.setStatus('starting');
  await documents.load();
  expect([result.current, late.result.current]).toEqual(['ada/a', 'ada/b']);
});

const Note = ({ documents }) => useDocument(documents, 'a')?.id ?? 'none';

test('Y90: opens nothing on a server, or while <Activity> hides it', async () => {
  const documents = fakeDocuments('ada');
  const note = createElement(Note, { documents });
  const view = (mode) => createElement(Activity, { mode }, note);
  expect([renderToString(note), documents.ids()]).toEqual(['none', []]);

  const { container, rerender } = render(view('visible'));
  await documents.load();
  rerender(view('hidden'));
  expect(documents.ids()).toEqual([]);
  rerender(view('visible'));
  expect(container.textContent).toBe('none');
  await documents.load();
  expect(container.textContent).toBe('ada/a');
});

test('Y90: throws the error of open() to the error boundary', () => {
  using _log = vi.spyOn(console, 'error').mockReturnValue();
  expect(() => setUp(fakeDocuments('ada'), '')).toThrow('Cannot open');
});
