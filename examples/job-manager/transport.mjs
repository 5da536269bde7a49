import { webrtc } from '@doyen/webrtc';
import * as rtc from 'node-datachannel/polyfill';

/**
 * Creates a WebRTC transport for a Node process, which has no built-in WebRTC.
 *
 * @param {string} signaling - The signaling server's URL.
 */
export function createTransport(signaling) {
  const { SECRET = '' } = process.env; // from createSecret(), and the same for every worker
  return webrtc({ signaling, secret: SECRET, rtc });
}
