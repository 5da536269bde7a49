import type { DoyenNode } from '@doyen/core';

/** Joins a cluster; the node leaves when `signal` aborts. */
export type Join = (options: {
  readonly cluster: string;
  readonly signal: AbortSignal;
}) => Promise<DoyenNode>;

/** The nodes of this page that components use, by the names of their clusters. */
const nodes = new Map<string, SharedNode>();

/** One node for all components that name its cluster: it joins for the first, and leaves after the last. */
class SharedNode {
  /** The node, or why there is none; `null` until it has joined. */
  outcome: DoyenNode | Error | null = null;
  readonly #cluster: string;
  readonly #users = new Set<() => void>();
  readonly #end = new AbortController();

  constructor(cluster: string, join: Join) {
    this.#cluster = cluster;
    void this.#join(join);
  }

  use(changed: () => void): () => void {
    // A function of its own: React may pass the same one twice.
    const user = () => changed();
    this.#users.add(user);
    return () => {
      this.#users.delete(user);
      // React takes components away and puts them back within one task, in StrictMode always.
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
    nodes.delete(this.#cluster);
    this.#end.abort();
  }
}

/** Called only in browsers: a server renders for many users, and must not keep their nodes. */
export function subscribe(cluster: string, join: Join, changed: () => void): () => void {
  const shared = nodes.get(cluster) ?? new SharedNode(cluster, join);
  nodes.set(cluster, shared);
  return shared.use(changed);
}

export function outcomeOf(cluster: string): DoyenNode | Error | null {
  return nodes.get(cluster)?.outcome ?? null;
}
