import type { DoyenNode, Member } from '@doyen/core';
import { type EngineEvent, MAX_MESSAGE_BYTES } from '@doyen/core/internal';
import { uint32 } from 'lib0/random';
import type { ProviderFault } from './fault.ts';
import { decodeMessage, encodeEnvelope, encodeMessage, type RoomMessage } from './message.ts';
import { type Route, Router } from './router.ts';

/** A remote member whose provider is connected to the room. */
export interface Participant {
  readonly id: string;
  readonly instance: string;
  /** A random ID that changes each time the member connects. */
  readonly session: number;
  /** How many of its changes the local document contains. */
  changes: number;
  /** Whether an `ask` sent to it is still unanswered. */
  isAsked: boolean;
  /** Its last summary differed from the local document, and was left to the leader. */
  isDeferred: boolean;
  /**
   * A message to it was dropped, or too many updates are queued. Updates are withheld until the
   * next summary.
   */
  isBehind: boolean;
  /** The size of the updates that were queued for it since a message last left without delay. */
  queuedBytes: number;
  /** The awareness client to remove when the participant leaves. */
  clientId: number | null;
  /** How many gaps in its messages were reported since the last tick. */
  gapCount: number;
}

/** A remote member that is not a participant. */
interface Outsider {
  /** Whether it has answered that it is not in the room. It will ask in turn if that changes. */
  hasDeclined: boolean;
  /** The number of ticks for which it has not answered. */
  silentTicks: number;
}

export interface RoomListener {
  /** A new participant sent its first message. */
  entered(participant: Participant, message: RoomMessage): void;
  received(participant: Participant, message: RoomMessage): void;
  gone(participant: Participant): void;
  /** A member has not said whether it has the room open, and should be asked. */
  unknown(memberId: string): void;
  /** The route to a participant changed, so messages in flight may be lost. */
  rerouted(participant: Participant): void;
  /** Messages from a participant were lost. */
  missed(participant: Participant): void;
  leaderChanged(): void;
  /** The leader said that it is not in the room. */
  leaderDeclined(): void;
  /** A participant's `isBehind` flag was set. */
  behind(): void;
  fault(fault: ProviderFault): void;
}

/** Tracks a room's participants and carries messages between them. */
export class Room implements Route {
  readonly participants = new Map<string, Participant>();
  readonly name: string;
  readonly node: DoyenNode;
  /** A random ID that changes each time this node connects. */
  #session = 0;
  /** By member ID. A member that is in neither map counts as an outsider that was just asked. */
  readonly #outsiders = new Map<string, Outsider>();
  readonly #listener: RoomListener;
  readonly #router: Router;

  constructor(node: DoyenNode, name: string, listener: RoomListener) {
    this.node = node;
    this.name = name;
    this.#listener = listener;
    this.#router = Router.of(node);
  }

  connect(): void {
    // The new ID reveals the reconnect to members that missed the `bye`.
    this.#session = uint32();
    this.#outsiders.clear();
    this.#router.rooms.set(this.name, this);
  }

  disconnect(): void {
    this.broadcast({ type: 'bye' });
    this.#router.rooms.delete(this.name);
    this.participants.clear();
  }

  /** Call every few seconds. */
  tick(): void {
    for (const participant of this.participants.values()) {
      const hasUnrepairedGap = participant.gapCount > 1;
      participant.gapCount = 0;
      if (hasUnrepairedGap) this.#onGap(participant);
    }

    for (const { id } of this.node.members) {
      if (id === this.node.id || this.participants.has(id)) continue;
      const outsider = this.#outsiders.get(id) ?? { hasDeclined: false, silentTicks: 0 };
      this.#outsiders.set(id, outsider);
      if (outsider.hasDeclined) continue;

      // The request or its answer may be lost. The member may also be frozen, so back off
      // exponentially: after 5, 10, 20, … s (Y2d).
      outsider.silentTicks += 1;
      if (Number.isInteger(Math.log2(outsider.silentTicks))) this.#listener.unknown(id);
    }
  }

  /** Sends to every other cluster member, whether or not it is a known participant. */
  sendToMembers(message: RoomMessage): void {
    for (const { id } of this.node.members) this.send(id, message);
  }

  sendToNonParticipants(message: RoomMessage): void {
    for (const { id } of this.node.members) {
      if (!this.participants.has(id)) this.send(id, message);
    }
  }

  send(memberId: string, message: RoomMessage): void {
    if (memberId !== this.node.id) this.#post(memberId, message, this.#encode(message));
  }

  /** Sends to all participants, except that an `update` skips those that are behind. */
  broadcast(message: RoomMessage): void {
    if (this.participants.size === 0) return;
    const bytes = this.#encode(message);
    for (const { id, isBehind } of this.participants.values()) {
      if (!isBehind || message.type !== 'update') this.#post(id, message, bytes);
    }
  }

  get isConnected(): boolean {
    return this.#router.rooms.get(this.name) === this;
  }

  get isLeader(): boolean {
    return this.node.leadership.current?.instance === this.node.instance;
  }

  /** The leader, when it is another node that has the room open. */
  get leader(): Participant | undefined {
    const current = this.node.leadership.current;
    const participant = current ? this.participants.get(current.id) : undefined;
    return participant?.instance === current?.instance ? participant : undefined;
  }

  /** Whether the leader is another node that is not a known participant. */
  get isLeaderAbsent(): boolean {
    return Boolean(this.node.leadership.current) && !this.isLeader && !this.leader;
  }

  /** Whether the leader has answered that it is not in the room. */
  get hasLeaderDeclined(): boolean {
    const { current } = this.node.leadership;
    return Boolean(current && this.#outsiders.get(current.id)?.hasDeclined);
  }

  onEvent(event: EngineEvent): void {
    switch (event.type) {
      case 'gap':
        this.#afterLoss(event.from, (participant) => this.#onGap(participant));
        return;
      case 'memberalive':
      case 'linkchange':
        this.#afterLoss(event.member, (participant) => this.#listener.rerouted(participant));
        return;
      case 'memberjoin':
        this.#listener.unknown(event.member.id);
        return;
      case 'memberleave':
        this.#outsiders.delete(event.member.id);
        this.#remove(event.member);
        return;
      case 'change':
        this.#listener.leaderChanged();
        return;
    }
  }

  declined({ id }: Member): void {
    if (this.participants.has(id)) return;
    this.#outsiders.set(id, { hasDeclined: true, silentTicks: 0 });
    if (id === this.node.leadership.current?.id) this.#listener.leaderDeclined();
  }

  receive(from: Member, data: Uint8Array): void {
    let decoded: ReturnType<typeof decodeMessage>;
    try {
      decoded = decodeMessage(data);
    } catch (cause) {
      const text = `Ignored a malformed message from ${from.id}.`;
      this.#listener.fault({ code: 'malformed', message: text, member: from.id, cause });
      return;
    }

    const { session, message } = decoded;
    let participant = this.participants.get(from.id);
    const isKnown = participant?.instance === from.instance && participant.session === session;
    if (participant && (!isKnown || message.type === 'bye')) this.#remove(participant);
    // A listener that learned of the removal may have disconnected.
    if (!this.isConnected) return;

    if (message.type === 'bye') {
      // Only a reply to this session counts. If two members reopen the room together, each receives
      // the other's earlier `bye`, and neither would repeat a request that is lost. The leader is
      // asked without waiting for a tick, because the participants rely on it until it declines.
      if (session === this.#session) this.declined(from);
      else if (from.id === this.node.leadership.current?.id) this.#listener.unknown(from.id);
      return;
    }

    if (!participant || !isKnown) {
      participant = newParticipant(from, session);
      this.participants.set(from.id, participant);
      this.#outsiders.delete(from.id);
      this.#listener.entered(participant, message);
    }
    if (this.isConnected) this.#listener.received(participant, message);
  }

  /** Handles a sign that messages from a member may have been lost. */
  #afterLoss(member: Member, repair: (participant: Participant) => void): void {
    // It may have opened the room meanwhile, and backed off for a long time. The next tick asks it.
    this.#outsiders.delete(member.id);
    const participant = this.participants.get(member.id);
    if (participant?.instance === member.instance) repair(participant);
  }

  /**
   * Repairs the first gap immediately, and leaves further ones to the next tick. A gap does not say
   * whose message was lost, so every room repairs. On a lossy link, those messages would otherwise
   * cause more gaps than they repair.
   */
  #onGap(participant: Participant): void {
    participant.gapCount += 1;
    if (participant.gapCount === 1) this.#listener.missed(participant);
  }

  #encode(message: RoomMessage): Uint8Array {
    return encodeEnvelope(this.name, encodeMessage(message, this.#session));
  }

  #remove({ id, instance }: { readonly id: string; readonly instance: string }): void {
    const participant = this.participants.get(id);
    if (participant?.instance !== instance) return;
    this.participants.delete(id);
    this.#listener.gone(participant);
  }

  #post(memberId: string, { type }: RoomMessage, bytes: Uint8Array): void {
    if (bytes.length > MAX_MESSAGE_BYTES) {
      this.#tooLarge(memberId, bytes.length);
      return;
    }

    const participant = this.participants.get(memberId);
    const result = this.#router.send(memberId, participant?.instance ?? null, bytes);
    if (!participant) return;

    // Catching up takes a `state`, which lists every deletion so far and is often queued itself. If
    // that, or a keystroke behind it, put the participant behind again, it would never catch up.
    if (result === 'sent') participant.queuedBytes = 0;
    else if (type === 'update') participant.queuedBytes += bytes.length;

    const isCongested = type === 'update' && participant.queuedBytes > MAX_QUEUED_BYTES;
    if (participant.isBehind || (result !== 'dropped' && !isCongested)) return;
    participant.isBehind = true;
    this.#listener.behind();
  }

  #tooLarge(member: string, sizeBytes: number): void {
    const message = `Cannot send ${sizeBytes} bytes to ${member}: the limit is ${MAX_MESSAGE_BYTES}. Split the document into smaller ones.`;
    this.#listener.fault({ code: 'too-large', message, member });
  }
}

function newParticipant({ id, instance }: Member, session: number): Participant {
  return {
    id,
    instance,
    session,
    changes: 0,
    isAsked: false,
    isDeferred: false,
    isBehind: false,
    queuedBytes: 0,
    clientId: null,
    gapCount: 0,
  };
}

/** Several hundred keystrokes. */
const MAX_QUEUED_BYTES = 16_384;
