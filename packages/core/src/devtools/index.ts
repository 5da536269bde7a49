/**
 * A panel that shows leaders, members, services and pending calls.
 *
 * @packageDocumentation
 */

export type { DoyenNode } from '../node/node.ts';
export { sharedNodes } from '../node/shared-nodes.ts';
export { type DevtoolsOptions, mountDevtools } from './mount.ts';
