import type { DoyenNode } from '@doyen/core';
import { join as joinTabs } from '@doyen/core/tabs';
import { type Pool, useJoined } from './use-joined.ts';

/** Joins a cluster; the node leaves when `signal` aborts. */
export type Join = (options: {
  readonly cluster: string;
  readonly signal: AbortSignal;
}) => Promise<DoyenNode>;

/**
 * Joins a cluster. Components that use the same cluster name share one node, which leaves when the
 * last of them unmounts.
 *
 * @param cluster - The cluster name.
 * @param join - A custom join function, for other options or a cluster that spans devices. Defaults
 * to `join()` from `@doyen/core/tabs`. Only the first component's function is used.
 * @returns The node, or `null` while joining and during server rendering.
 * @throws To the nearest error boundary if `join` rejects, or if the node fails later (for example
 * with `storage-cleared`).
 * @example
 * const node = useNode('orders');
 */
export function useNode(cluster: string, join: Join = joinTabs): DoyenNode | null {
  return useJoined(nodes, cluster, join);
}

const nodes: Pool<DoyenNode> = { hook: 'useNode()', entries: new Map(), nodeOf: (node) => node };
