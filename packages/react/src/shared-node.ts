import type { DoyenNode } from '@doyen/core';

/** Joins a cluster; the node leaves when `signal` aborts. */
export type Join = (options: {
  readonly cluster: string;
  readonly signal: AbortSignal;
}) => Promise<DoyenNode>;

/** The nodes that components are using, by cluster name. */
const nodes = new Map<string, SharedNode>();

/** A reference-counted node: joins for the first component and leaves after the last one. */
class SharedNode {
  /** The node, the error that ended it, or `null` while joining. */
  outcome: DoyenNode | Error | null = null;
  readonly #cluster: string;
  readonly #users = new Set<() => void>();
  readonly #end = new AbortController();

  constructor(cluster: string, join: Join) {
    this.#cluster = cluster;
    void this.#join(join);
  }

  /** The node has ended and its components have unmounted, so the next one needs a new node. */
  get isSpent(): boolean {
    const { outcome } = this;
    return this.#users.size === 0 && (outcome instanceof Error || outcome?.state === 'left');
  }

  use(changed: () => void): () => void {
    // Wrap the callback, because React may pass the same one twice.
    const user = () => changed();
    this.#users.add(user);
    return () => {
      this.#users.delete(user);
      // React may unmount and remount within one task, and always does in StrictMode.
      setTimeout(() => this.#leaveIfUnused());
    };
  }

  async #join(join: Join): Promise<void> {
    const { signal } = this.#end;
    try {
      const node = await join({ cluster: this.#cluster, signal });
      // A custom `join` may resolve after the node has failed. `ready()` usually still has the reason.
      if (node.state === 'failed') {
        await node.ready();
        throw new Error(`useNode(): the node for "${this.#cluster}" failed while joining.`);
      }
      node.addEventListener('statechange', ({ error }) => error && this.#publish(error), {
        signal,
      });
      this.#publish(node);
    } catch (error) {
      if (!signal.aborted) this.#publish(error instanceof Error ? error : new Error(String(error)));
    }
  }

  #publish(outcome: DoyenNode | Error): void {
    this.outcome = outcome;
    for (const changed of this.#users) changed();
  }

  #leaveIfUnused(): void {
    if (this.#users.size > 0 || this.#end.signal.aborted) return;
    if (nodes.get(this.#cluster) === this) nodes.delete(this.#cluster);
    this.#end.abort();
  }
}

/** Only called in browsers. A server renders for many users and must not share nodes among them. */
export function subscribe(cluster: string, join: Join, changed: () => void): () => void {
  const shared = find(cluster) ?? new SharedNode(cluster, join);
  nodes.set(cluster, shared);
  return shared.use(changed);
}

export function outcomeOf(cluster: string): DoyenNode | Error | null {
  return find(cluster)?.outcome ?? null;
}

function find(cluster: string): SharedNode | undefined {
  const shared = nodes.get(cluster);
  return shared?.isSpent ? undefined : shared;
}
