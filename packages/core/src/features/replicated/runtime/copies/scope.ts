import { pause } from '../../../../base/promise.ts';
import { hasEnded } from '../../../../node/engine.ts';
import type { FeatureHost } from '../../../../node/feature.ts';
import type { DevicesTopology } from '../../../../node/topology.ts';
import { shortHash } from '../../value/hash.ts';

/** Decides which journal holds a state's copies. That depends on the secrets of the node's transports (R27). */
export class Scope {
  /** Set once a copy has been taken or saved. The state then belongs to this scope permanently. */
  isBound = false;
  readonly #node: FeatureHost;
  readonly #topology: DevicesTopology;
  readonly #name: string;
  #value: string | null = null;

  constructor(node: FeatureHost, topology: DevicesTopology, name: string) {
    this.#node = node;
    this.#topology = topology;
    this.#name = name;
  }

  /** The journal's key. It is hashed, so that a listing of the storage names neither the room nor its scope. */
  get key(): string {
    const scope = (this.isBound ? this.#value : null) ?? this.#topology.scope();
    return `copies\n${shortHash(JSON.stringify([this.#node.cluster, this.#name, scope]))}`;
  }

  /**
   * A wrapper can start a private transport late, so a room that looks public may not be. Its copies are
   * held back until the node has finished discovery, found a peer or become the leader.
   * A state can do nothing before that anyway.
   */
  get isSettled(): boolean {
    const topology = this.#topology;
    if (this.isBound || topology.scope() !== '' || !topology.isDiscovering()) return true;
    const { members, leader } = this.#node.engine;
    return members.length > 1 || leader !== null;
  }

  /** Waits up to `limitMs` for `isSettled`. */
  async settle(limitMs: number): Promise<void> {
    const { engine } = this.#node;
    const deadline = engine.host.now() + limitMs;
    while (!this.isSettled && !hasEnded(engine.state) && engine.host.now() < deadline)
      await pause(engine.host, CHECK_MS);
  }

  /** Compares the node's secrets with those at the last call. No event reports a change. */
  refresh(): 'same' | 'changed' | 'too-late' {
    const [previous, current] = [this.#value, this.#topology.scope()];
    if (previous !== null && previous !== current && this.isBound) return 'too-late';
    this.#value = current;
    return previous === null || previous === current ? 'same' : 'changed';
  }
}

const CHECK_MS = 20;
