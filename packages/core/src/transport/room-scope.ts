import { Siblings } from './siblings.ts';

/**
 * The private rooms that one node belongs to, shared by all of its transports. `broadcastChannel()`
 * links only nodes with the same scope, because it would otherwise relay between rooms (W6). Emits
 * `change`.
 */
export class RoomScope extends EventTarget {
  readonly siblings = new Siblings();
  readonly #tags = new Set<string>();
  #users = 0;

  /**
   * Returns the scope of a node, and retains it until `signal` aborts.
   *
   * Scopes are looked up by instance in a global registry. Anything passed along with a transport
   * or its start options could be dropped by a wrapper, which would silently merge rooms.
   */
  static of(instance: string, signal: AbortSignal): RoomScope {
    const scopes = roomScopes();
    const scope = scopes.get(instance) ?? new RoomScope();
    scopes.set(instance, scope);
    scope.retain(signal, () => scopes.delete(instance));
    return scope;
  }

  /** Identifies the rooms. Empty without a secret. */
  get name(): string {
    return [...this.#tags].sort().join('+');
  }

  /** Counts a user until `signal` aborts, then calls `onUnused` if it was the last. */
  retain(signal: AbortSignal, onUnused: () => void): void {
    this.#users += 1;
    signal.addEventListener('abort', () => {
      this.#users -= 1;
      if (this.#users === 0) onUnused();
    });
  }

  /** Adds a room. */
  add(tag: string): void {
    if (this.#tags.has(tag)) return;
    this.#tags.add(tag);
    this.dispatchEvent(new Event('change'));
  }
}

/**
 * Returns the siblings of a node, however its transports are nested or wrapped, until `signal`
 * aborts.
 */
export function siblingsOf(instance: string, signal: AbortSignal): Siblings {
  return RoomScope.of(instance, signal).siblings;
}

/** The scopes that are in use, by instance. Every copy of this module shares them. */
export function roomScopes(): Map<string, RoomScope> {
  const key = Symbol.for('doyen.roomScopes');
  const scopes: Map<string, RoomScope> = Reflect.get(globalThis, key) ?? new Map();
  Reflect.set(globalThis, key, scopes);
  return scopes;
}
