import {
  type DevicesTopology,
  type FeatureHost,
  hasEnded,
  pause,
  shortHash,
} from '@doyen/core/internal';
import type { Definition } from '../../protocol/definition.ts';

/** A state's name, and the user that the application has set for it, if any. */
export type Owner = Pick<Definition, 'name' | 'user'>;

/**
 * Decides which journal holds a state's copies. That depends on its user and on the node's secrets
 * (R27).
 */
export class Scope {
  /** Set once a copy has been taken or saved. The state then belongs to this scope permanently. */
  isBound = false;
  readonly #node: FeatureHost;
  readonly #topology: DevicesTopology;
  readonly #owner: Owner;
  #value: string | null = null;

  constructor(node: FeatureHost, topology: DevicesTopology, owner: Owner) {
    this.#node = node;
    this.#topology = topology;
    this.#owner = owner;
  }

  /**
   * Part of the journal's key. It is hashed, so that a listing of the storage names neither the
   * room nor its scope.
   */
  get id(): string {
    const scope = (this.isBound ? this.#value : null) ?? this.#topology.scope();
    const { name, user = null } = this.#owner;
    return shortHash(JSON.stringify([this.#node.cluster, name, user, scope]));
  }

  /**
   * A wrapper can start a private transport late, so a room that looks public may not be. Its
   * copies are held back until the node has finished discovery, found a peer or become the leader.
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
    const deadline = engine.platform.now() + limitMs;
    while (!this.isSettled && !hasEnded(engine.state) && engine.platform.now() < deadline) {
      await pause(engine.platform, CHECK_MS);
    }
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
