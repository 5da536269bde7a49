import { DoyenError, type DoyenNode } from '@doyen/core';
import { hasEnded, type Membership, type MembershipListener, type Session } from './membership.ts';

/** Uses the `node` option. The node is the application's, so it outlives the provider. */
export class GivenNode implements Membership {
  readonly node: DoyenNode;
  readonly #room: string;
  readonly #session: Session;
  readonly #lifetime = new AbortController();

  /** Throws unless a new provider can use this node for the room. `caller` is named in errors. */
  static check(node: DoyenNode, room: string, caller: string): void {
    if (hasEnded(node))
      throw new DoyenError('left', `${caller}: the node has left. Join again first.`);
    if (!active.get(node)?.get(room)?.shouldConnect) return;
    throw new TypeError(
      `${caller}: room "${room}" is already open on this node. Disconnect or destroy its provider first.`,
    );
  }

  constructor(node: DoyenNode, room: string, session: Session, listener: MembershipListener) {
    this.node = node;
    this.#room = room;
    this.#session = session;
    const changed = (): void => (hasEnded(node) ? listener.ended() : listener.changed());
    node.addEventListener('statechange', changed, { signal: this.#lifetime.signal });
    this.#activate();
  }

  get shouldConnect(): boolean {
    return this.#session.isConnected;
  }

  connect(): void {
    GivenNode.check(this.node, this.#room, 'connect()');
    this.#activate();
    this.#session.connect();
  }

  disconnect(): void {
    this.#session.disconnect();
  }

  close(): void {
    this.#session.deactivate();
    this.#lifetime.abort();
    const rooms = active.get(this.node);
    if (rooms?.get(this.#room) === this) rooms.delete(this.#room);
  }

  /**
   * Takes the room from a disconnected provider (Y8c). That one must stay usable, because React's
   * StrictMode calls an initializer twice and may keep the first result.
   */
  #activate(): void {
    const rooms = active.get(this.node) ?? new Map<string, GivenNode>();
    const previous = rooms.get(this.#room);
    if (previous === this) return;
    if (previous) previous.#session.deactivate();
    active.set(this.node, rooms.set(this.#room, this));
    this.#session.activate(this.node);
  }
}

/** By node and room. Only one talks to other members (Y8), because they could not tell two apart. */
const active = new WeakMap<DoyenNode, Map<string, GivenNode>>();
