import { combine, join } from '@doyen/core';
import { broadcastChannel } from '@doyen/core/transport';
import { webrtc } from '@doyen/webrtc';
import { guardListeners, sharedSocket } from '@doyen/yjs';
import { WebsocketProvider } from 'y-websocket';
import type { Doc } from 'yjs';
import { hasWebRtc, signaling } from './network.ts';

export async function connect(room: string, doc: Doc) {
  // Elect a leader among tabs, and across browsers.
  const secret = 'none'; // anyone may edit this demo's text
  const transport = hasWebRtc
    ? combine(broadcastChannel(), webrtc({ signaling, secret }))
    : broadcastChannel();
  const node = await join({ cluster: `text/${room}`, transport });

  const provider = new WebsocketProvider('/sync', room, doc, {
    WebSocketPolyfill: sharedSocket('y-websocket', { node }),
    disableBc: true, // so that this demo syncs only by socket
  });
  guardListeners(doc, provider.awareness);

  return { node, provider };
}
