/**
 * The transport's class, for `@doyen/room`, which depends on this exact version. This is not a
 * public API.
 *
 * @packageDocumentation
 */
export { checkOptions } from './options.ts';
export { WebRtcTransport } from './transport.ts';
