/**
 * Building blocks for custom transports: priority lanes, framing and reconnect backoff. The guide
 * "Custom transports" has a complete example.
 *
 * @packageDocumentation
 */

export { Backoff, type BackoffOptions } from '../platform/backoff.ts';
export { Reassembler } from './frames.ts';
export { type FrameChannel, Lanes } from './lanes.ts';
