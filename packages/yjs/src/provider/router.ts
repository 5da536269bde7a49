import type { DoyenNode, Member, SendResult } from '@doyen/core';
import {
  callListener,
  type EngineEvent,
  type Feature,
  isBounce,
  YJS_CHANNEL,
} from '@doyen/core/internal';
import {
  decodeEnvelope,
  decodeMessage,
  encodeEnvelope,
  encodeMessage,
  hasUnknownType,
} from './message.ts';

/** What the router needs of a connected room. */
export interface Route {
  receive(from: Member, bytes: Uint8Array): void;
  /** A member has never had a provider, so it has no room open. */
  declined(member: Member): void;
  /** Receives the node's other events. */
  onEvent(event: EngineEvent): void;
}

/**
 * Carries the messages of all of a node's rooms on one channel, and answers for the rooms that are
 * not connected.
 *
 * A channel per room would not do. Nodes remember every channel that they have seen, up to a limit,
 * and buffer the messages of those that they have not opened, which are misleading by the time they
 * are read. Here, a closed room leaves nothing behind on any member (Y8d).
 */
export class Router implements Feature {
  readonly channel = YJS_CHANNEL;
  /** The connected rooms. A name has only one, because members could not tell two apart (Y8). */
  readonly rooms = new Map<string, Route>();
  /** Called when the node's state changes. Node.js warns of a leak at a target's 11th listener. */
  readonly stateListeners = new Set<() => void>();
  readonly #node: DoyenNode;

  static of(node: DoyenNode): Router {
    const known = node.features.find(YJS_CHANNEL) as Router | undefined;
    return known ?? node.features.add(new Router(node));
  }

  private constructor(node: DoyenNode) {
    this.#node = node;
  }

  /** Without an `instance`, the envelope goes to whichever member has the id. */
  send(to: string, instance: string | null, envelope: Uint8Array): SendResult {
    return this.#node.engine.send({ channel: YJS_CHANNEL, to, instance, data: envelope, epoch: 0 });
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'message') {
      this.#receive(event.from, event.data);
    } else if (event.type === 'statechange') {
      for (const listener of [...this.stateListeners]) callListener(listener);
    } else if (event.type !== 'gap' || event.channel === YJS_CHANNEL) {
      this.#forEachRoom((room) => room.onEvent(event));
    }
  }

  #receive(from: Member, data: unknown): void {
    if (isBounce(data)) {
      this.#forEachRoom((room) => room.declined(from));
      return;
    }

    const envelope = decodeEnvelope(data);
    if (!envelope) {
      this.#node.featureHost.violation(from.id, 'Y5', 'a Yjs message names no room');
      return;
    }

    // During a deploy, every old page would otherwise report each message of a new feature.
    if (hasUnknownType(envelope.bytes)) return;

    const room = this.rooms.get(envelope.room);
    if (room) room.receive(from, envelope.bytes);
    else this.#decline(from, envelope.room, envelope.bytes);
  }

  /**
   * Replies `bye` for a room that is not connected. The sender is running discovery, or has missed
   * the first `bye` and would otherwise wait for this node forever.
   */
  #decline(from: Member, room: string, bytes: Uint8Array): void {
    let decoded: ReturnType<typeof decodeMessage>;
    try {
      decoded = decodeMessage(bytes);
    } catch {
      this.#node.featureHost.violation(from.id, 'Y5', 'a Yjs message is malformed');
      return;
    }

    if (decoded.message.type === 'bye') return;
    const bye = encodeEnvelope(room, encodeMessage({ type: 'bye' }, decoded.session));
    this.send(from.id, from.instance, bye);
  }

  /** The application's listeners run in between, and may connect or disconnect any room. */
  #forEachRoom(act: (room: Route) => void): void {
    for (const [name, room] of [...this.rooms]) {
      if (this.rooms.get(name) === room) callListener(() => act(room));
    }
  }
}
