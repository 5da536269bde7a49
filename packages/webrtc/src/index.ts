/**
 * A Doyen transport over WebRTC data channels.
 *
 * @packageDocumentation
 */
export { createSecret } from '@doyen/core/internal';
export type { RtcImplementation, WebRtcOptions } from './options.ts';
export { webrtc } from './transport.ts';
