import { CollaborationContext } from '@lexical/react/LexicalCollaborationContext';
import { CollaborationPlugin } from '@lexical/react/LexicalCollaborationPlugin';
import { LexicalComposer } from '@lexical/react/LexicalComposer';
import { ContentEditable } from '@lexical/react/LexicalContentEditable';
import { LexicalErrorBoundary } from '@lexical/react/LexicalErrorBoundary';
import { RichTextPlugin } from '@lexical/react/LexicalRichTextPlugin';
import { type ComponentProps, createElement, StrictMode } from 'react';
import { flushSync } from 'react-dom';
import { createRoot } from 'react-dom/client';
import { IndexeddbPersistence } from 'y-indexeddb';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { guardListeners, sharedSocket } from '../../../src/index.ts';

/** Defined by the guide's snippet. */
declare const providerFactory: ComponentProps<typeof CollaborationPlugin>['providerFactory'];

const userId = 'ann';
const yjsDocMap = new Map<string, Y.Doc>();
const root = createRoot(document.body.appendChild(document.createElement('div')));

export const app = {
  /**
   * Mounts an editor. Lexical observes the document two renders after
   * it calls the factory, and IndexedDB sometimes answers in between. Here it always does.
   */
  async mount(id: string): Promise<void> {
    const provider = providerFactory(id, yjsDocMap);
    await untilStorageHasAnswered(`${userId}/${id}`);
    const editor = createElement(
      LexicalComposer,
      { initialConfig: { namespace: 'test', editorState: null, onError: reportError } },
      createElement(RichTextPlugin, {
        contentEditable: createElement(ContentEditable),
        ErrorBoundary: LexicalErrorBoundary,
      }),
      createElement(CollaborationPlugin, {
        id,
        providerFactory: () => provider,
        shouldBootstrap: false,
      }),
    );
    const value = { yjsDocMap, name: 'user', color: 'red', isCollabActive: false };
    root.render(
      createElement(StrictMode, null, createElement(CollaborationContext, { value }, editor)),
    );
    // Until it connects, Lexical does not write to the document either.
    await new Promise((resolve) => provider.on('status', resolve));
  },

  unmount: () => flushSync(() => root.render(null)),
};

/** IndexedDB runs transactions in order, so an earlier load of this database finishes first. */
async function untilStorageHasAnswered(name: string): Promise<void> {
  const doc = new Y.Doc();
  await new IndexeddbPersistence(name, doc).whenSynced;
  doc.destroy();
}

// The imports of the guide's snippet.
Object.assign(globalThis, {
  guardListeners,
  sharedSocket,
  WebsocketProvider,
  IndexeddbPersistence,
  Y,
  userId,
  yjsDocMap,
  app,
});
