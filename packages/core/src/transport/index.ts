/**
 * Helps applications to write a transport of their own: two priorities over one channel, and pauses
 * between tries to connect.
 *
 * @packageDocumentation
 */

/** @internal Shared with `@doyen/webrtc`. */
export { ANYTHING, checkRequired, FUNCTION, hasMethods, type Rules } from '../base/validation.ts';
/** @internal Shared with `@doyen/webrtc`. */
export { Quota } from '../machine/links/quota.ts';
export { Backoff } from '../platform/backoff.ts';
/** @internal Shared with `@doyen/webrtc`. */
export { watchPage } from '../platform/page-lifecycle.ts';
/** @internal Shared with `@doyen/webrtc`. */
export { declareSecret } from './declare-secret.ts';
export { Reassembler } from './frames.ts';
export { type FrameChannel, Lanes } from './lanes.ts';
/** @internal Shared with `@doyen/webrtc`. */
export { checkSecret, createSecret } from './secret.ts';
