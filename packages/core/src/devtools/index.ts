/**
 * A panel that shows leaders, members, services and pending calls.
 *
 * @packageDocumentation
 */

export { sharedNodes } from '../node/shared-nodes.ts';
export { type DevtoolsOptions, mountDevtools } from './mount.ts';
