// Hocuspocus's React bindings, under the guide's `websocketProvider`.
import * as provider from '@hocuspocus/provider';
import {
  HocuspocusProviderWebsocketComponent,
  HocuspocusRoom,
  useHocuspocusAwareness,
  useHocuspocusConnectionStatus,
  useHocuspocusProvider,
  useHocuspocusSyncStatus,
} from '@hocuspocus/provider-react';
import { createElement, StrictMode, useEffect } from 'react';
import { createRoot } from 'react-dom/client';
import * as Y from 'yjs';
import { guardListeners, sharedSocket } from '../../../src/index.ts';

function Editor() {
  const room = useHocuspocusProvider();
  useEffect(() => room.setAwarenessField('name', 'ann'), [room]);
  const write = () => room.document.getText('text').insert(0, 'a');
  const status = [useHocuspocusConnectionStatus(), useHocuspocusSyncStatus()];
  const label = `${status.join(' ')} ${useHocuspocusAwareness().length}`;
  return createElement('button', { type: 'button', onClick: write }, label);
}

function mount(websocketProvider: provider.HocuspocusProviderWebsocket): void {
  const room = { name: 'board', sessionAwareness: true, children: createElement(Editor) };
  const children = createElement(HocuspocusRoom, room);
  const tree = createElement(HocuspocusProviderWebsocketComponent, { websocketProvider, children });
  const root = createRoot(document.body.appendChild(document.createElement('div')));
  root.render(createElement(StrictMode, null, tree));
}

// The imports and placeholders of the guide's snippet.
const placeholders = { doc: new Y.Doc(), userId: 'ann', getToken: async () => 'token' };
Object.assign(globalThis, {
  ...provider,
  ...placeholders,
  guardListeners,
  sharedSocket,
  mount,
  app: {},
});
