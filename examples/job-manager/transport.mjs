import { webrtc } from '@doyen/webrtc';
import * as rtc from 'node-datachannel/polyfill';
import { WebSocket } from 'ws';

/**
 * Creates a WebRTC transport for a Node process. Node has no built-in WebRTC, and Node 20 has no
 * global `WebSocket`, so both are passed in.
 *
 * @param {string} signaling - The signaling server's URL.
 */
export function createTransport(signaling) {
  const { SECRET = '' } = process.env; // from createSecret(), and the same for every worker
  return webrtc({ signaling, secret: SECRET, rtc, WebSocket });
}
