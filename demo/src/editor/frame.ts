// Runs in an editor's iframe, which stands in for a tab with its own node, document and provider.
import '#site'; // on a static host, this redirects the sockets to the stand-in
import type { EditorView } from '@codemirror/view';
import type { DoyenNode } from '@doyen/core';
import type { WebsocketProvider } from 'y-websocket';
import { connect } from './connect.ts';
import { contentOf, cursorOf, type Draft, documentOf } from './draft.ts';
import { freeSeat, userAt } from './seat.ts';
import { mountTextArea } from './text-area.ts';

/** Older nodes have left the roster, however quickly the editor closes and reopens. */
const MAX_FORMER_IDS = 16;

export interface Editor {
  readonly node: DoyenNode;
  readonly provider: WebsocketProvider;
  readonly view: EditorView;
  seat(): number;
  draft(): Draft;
  /** Asks an editor in another tab or browser to close. */
  askToClose(id: string): void;
  onAskedToClose(listener: () => void): void;
}

declare global {
  /** The page calls this once the frame has loaded. */
  var openEditor: (room: string, draft: Draft, onChange: () => void) => Promise<Editor>;
}

globalThis.openEditor = async (room, draft, onChange) => {
  const doc = documentOf(draft);
  const { node, provider } = await connect(room, doc);
  const view = mountTextArea(provider, cursorOf(draft));

  const { formerIds = [] } = draft;
  let seat: number;
  const takeSeat = (next: number) => {
    seat = next;
    node.setMeta(seat);
    provider.awareness.setLocalStateField('user', userAt(seat));
  };
  takeSeat(freeSeat(node, draft.seat, formerIds));

  for (const type of ['memberjoin', 'memberupdate', 'memberleave'] as const) {
    node.addEventListener(type, () => {
      const free = freeSeat(node, seat, formerIds);
      if (free !== seat) takeSeat(free);
      onChange();
    });
  }
  node.leadership.addEventListener('change', onChange);
  provider.on('sync', onChange);
  doc.on('update', onChange);

  // After a reconnect, y-websocket ignores a known cursor until it is renewed, which can take 15 s.
  const { awareness } = provider;
  provider.on('sync', () => awareness.setLocalState(awareness.getLocalState()));

  const closeRequests = node.channel('close');
  return {
    node,
    provider,
    view,
    seat: () => seat,
    draft: () => ({
      seat,
      content: contentOf(doc),
      cursor: view.state.selection.main.head,
      formerIds: [...formerIds, node.id].slice(-MAX_FORMER_IDS),
    }),
    askToClose: (id) => closeRequests.send(id, new Uint8Array()),
    onAskedToClose: (listener) => closeRequests.addEventListener('message', listener),
  };
};
