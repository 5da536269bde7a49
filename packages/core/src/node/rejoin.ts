import type { DoyenNode } from './node.ts';

/** The latest node that this page or process has created for each cluster and id. */
const nodes = new Map<string, DoyenNode>();

/**
 * Creates a node, once a predecessor with the same id has finished the work that its `leave()` is
 * waiting for. After a remount or a hot reload, the new node would otherwise fail with
 * `duplicate-id` (J3c).
 */
export async function rejoin<Node extends DoyenNode>(
  { cluster, id }: { readonly cluster: string; readonly id?: string },
  create: () => Node,
): Promise<Node> {
  if (id === undefined) return create();

  const key = `${cluster}\n${id}`;
  const retiring = nodes.get(key)?.retiring;
  if (retiring) await retiring;

  const node = create();
  nodes.set(key, node);
  node.engine.lifetime.signal.addEventListener('abort', () => {
    if (nodes.get(key) === node) nodes.delete(key);
  });
  return node;
}
