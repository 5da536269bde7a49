/**
 * Helps applications to write a transport of their own: two priorities over one channel, and pauses
 * between tries to connect.
 *
 * @packageDocumentation
 */

export { Backoff, type BackoffOptions } from '../platform/backoff.ts';
export { Reassembler } from './frames.ts';
export { type FrameChannel, Lanes } from './lanes.ts';
