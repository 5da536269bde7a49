import type { Channel, DoyenNode, Member } from '@doyen/core';
import { uint32 } from 'lib0/random';
import type { ProviderFault } from './fault.ts';
import { decodeMessage, encodeMessage, type RoomMessage } from './message.ts';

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
  /** A message to it was dropped or queued. Updates are withheld until the next summary. */
  isBehind: boolean;
  /** The awareness client to remove when the participant leaves. */
  clientId: number | null;
}

export interface RoomListener {
  /** A new participant sent its first message. */
  entered(participant: Participant, message: RoomMessage): void;
  received(participant: Participant, message: RoomMessage): void;
  gone(participant: Participant): void;
  /** A member joined the cluster. It may not have the room open. */
  joined(memberId: string): void;
  /** The route to a participant changed, so messages in flight may be lost. */
  rerouted(participant: Participant): void;
  /** Messages from a participant were lost. */
  missed(participant: Participant): void;
  leaderChanged(): void;
  /** A participant's `isBehind` flag was set. */
  behind(): void;
  fault(fault: ProviderFault): void;
}

/** Tracks a room's participants and carries messages between them. */
export class Room {
  readonly participants = new Map<string, Participant>();
  readonly name: string;
  readonly node: DoyenNode;
  /** A random ID that changes each time this node connects. */
  #session = 0;
  readonly #listener: RoomListener;
  readonly #channel: Channel;
  /** Aborts when the room closes. */
  #subscription: AbortController | undefined;
  /** Aborts when this node disconnects; `null` while it is disconnected. */
  #connection: AbortController | null = null;

  constructor(node: DoyenNode, name: string, listener: RoomListener) {
    this.node = node;
    this.name = name;
    this.#listener = listener;
    this.#channel = node.channel(CHANNEL_PREFIX + name);
  }

  /** Starts to answer other members. A closed room can be opened again. */
  open(): void {
    this.#subscription = new AbortController();
    const { signal } = this.#subscription;
    this.#channel.addEventListener('message', (event) => this.#receive(event), { signal });
  }

  connect(): void {
    // The new ID reveals the reconnect to members that missed the `bye`.
    this.#session = uint32();
    this.#connection = new AbortController();
    this.#listen(this.#connection.signal);
  }

  disconnect(): void {
    this.broadcast({ type: 'bye' });
    this.#connection?.abort();
    this.#connection = null;
    this.participants.clear();
  }

  close(): void {
    this.#subscription?.abort();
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
    if (memberId !== this.node.id) this.#post(memberId, encodeMessage(message, this.#session));
  }

  /** Sends to all participants, except that an `update` skips those that are behind. */
  broadcast(message: RoomMessage): void {
    if (this.participants.size === 0) return;
    const bytes = encodeMessage(message, this.#session);
    for (const { id, isBehind } of this.participants.values()) {
      if (!isBehind || message.type !== 'update') this.#post(id, bytes);
    }
  }

  get isConnected(): boolean {
    return this.#connection !== null;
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

  #listen(signal: AbortSignal): void {
    const { node } = this;
    const channel = this.#channel;
    const options = { signal };
    const listener = this.#listener;
    const known = (act: (participant: Participant) => void) => (event: { readonly from: Member }) =>
      this.#with(event.from, act);

    channel.addEventListener(
      'gap',
      known((from) => listener.missed(from)),
      options,
    );
    channel.addEventListener(
      'dropped',
      known((from) => listener.missed(from)),
      options,
    );

    for (const type of ['memberalive', 'linkchange'] as const) {
      node.addEventListener(
        type,
        ({ member }) => this.#with(member, (from) => listener.rerouted(from)),
        options,
      );
    }
    node.addEventListener('memberjoin', ({ member }) => listener.joined(member.id), options);
    node.addEventListener('memberleave', ({ member }) => this.#remove(member), options);
    node.leadership.addEventListener('change', () => listener.leaderChanged(), options);
  }

  #receive({ from, data }: { readonly from: Member; readonly data: Uint8Array }): void {
    let decoded: ReturnType<typeof decodeMessage>;
    try {
      decoded = decodeMessage(data);
    } catch (cause) {
      const text = `Ignored a malformed message from ${from.id}.`;
      this.#listener.fault({ code: 'malformed', message: text, member: from.id, cause });
      return;
    }

    const { session, message } = decoded;
    if (!this.#connection) {
      this.#decline(from.id, message);
      return;
    }

    let participant = this.participants.get(from.id);
    const isKnown = participant?.instance === from.instance && participant.session === session;
    if (participant && (!isKnown || message.type === 'bye')) this.#remove(participant);
    if (message.type === 'bye') return;

    if (!participant || !isKnown) {
      participant = newParticipant(from, session);
      this.participants.set(from.id, participant);
      this.#listener.entered(participant, message);
    }
    this.#listener.received(participant, message);
  }

  /** Replies `bye` while disconnected. The sender missed the first one, or is running discovery. */
  #decline(memberId: string, { type }: RoomMessage): void {
    if (type !== 'bye') this.send(memberId, { type: 'bye' });
  }

  #with(member: Member, act: (participant: Participant) => void): void {
    const participant = this.participants.get(member.id);
    if (participant?.instance === member.instance) act(participant);
  }

  #remove({ id, instance }: { readonly id: string; readonly instance: string }): void {
    const participant = this.participants.get(id);
    if (participant?.instance !== instance) return;
    this.participants.delete(id);
    this.#listener.gone(participant);
  }

  #post(memberId: string, bytes: Uint8Array): void {
    if (bytes.length > MAX_MESSAGE_BYTES) {
      this.#tooLarge(memberId, bytes.length);
      return;
    }
    if (this.#channel.send(memberId, bytes) === 'sent') return;
    const participant = this.participants.get(memberId);
    if (!participant || participant.isBehind) return;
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
    isBehind: false,
    clientId: null,
  };
}

/** Includes the protocol version, so incompatible members never see each other's messages. */
const CHANNEL_PREFIX = 'doyen.yjs.v1/';
/** Largest message that a channel carries. */
const MAX_MESSAGE_BYTES = 16 * 1024 * 1024;
