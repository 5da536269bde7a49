// @vitest-environment jsdom
import type { DoyenNode } from '@doyen/core';
import { join } from '@doyen/core/tabs';
import { fakeTabs } from '@doyen/core/testing';
import { Activity, type ActivityProps, createElement, StrictMode, useEffect, useMemo } from 'react';
import { createRoot } from 'react-dom/client';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as Y from 'yjs';
import { useNode } from '../../react/src/index.ts';
import { doyenProvider } from '../src/index.ts';

type Editor = (node: DoyenNode | null, doc: Y.Doc) => void;

const useProviderInEffect: Editor = (node, doc) => {
  useEffect(() => {
    if (!node) return;
    const provider = doyenProvider(doc, { node, room: 'notes' });
    return () => provider.destroy();
  }, [node, doc]);
};

const useConnectInEffect: Editor = (node, doc) => {
  const provider = useMemo(
    () => node && doyenProvider(doc, { node, room: 'notes', connect: false }),
    [node, doc],
  );
  useEffect(() => {
    provider?.connect();
    return () => provider?.disconnect();
  }, [provider]);
};

interface PageProps {
  readonly doc: Y.Doc;
  readonly useEditor: Editor;
  /** Collects the nodes that the page has rendered with. */
  readonly nodes: Set<DoyenNode>;
}

function Page({ doc, useEditor, nodes }: PageProps): null {
  const node = useNode('editor');
  if (node) nodes.add(node);
  useEditor(node, doc);
  return null;
}

test.each([
  ['creates', useProviderInEffect],
  ['connects', useConnectInEffect],
])('Y8e: an effect that %s a provider works under <Activity>', async (_what, useEditor) => {
  const warn = vi.spyOn(console, 'warn');
  onTestFinished(() => warn.mockRestore());
  onTestFinished(fakeTabs().close);
  const [ours, theirs] = [new Y.Doc(), new Y.Doc()];
  const colleague = await join({ cluster: 'editor' });
  doyenProvider(theirs, { node: colleague, room: 'notes' });

  const nodes = new Set<DoyenNode>();

  // Without `act()`, which would hide a cleanup that React leaves for a later task.
  const errors: unknown[] = [];
  const root = createRoot(document.createElement('div'), {
    onUncaughtError: (error) => errors.push(error),
  });
  onTestFinished(() => root.unmount());
  const page = createElement(Page, { doc: ours, useEditor, nodes });
  const render = (mode: 'visible' | 'hidden') =>
    root.render(
      createElement(StrictMode, null, createElement(Activity, { mode } as ActivityProps, page)),
    );
  const eventually = (read: () => unknown) => expect.poll(read, { timeout: 10_000 });

  theirs.getText().insert(0, 'a');
  render('visible');
  await eventually(() => ours.getText().toString()).toBe('a');

  render('hidden');
  await eventually(() => [...nodes].map(({ state }) => state)).toEqual(['left']);
  theirs.getText().insert(1, 'b');

  render('visible');
  await eventually(() => errors[0] ?? ours.getText().toString()).toBe('ab');
  expect(warn).not.toHaveBeenCalled();
});
