import type { LeftReason, ServerMessage } from '../protocol/protocol.ts';
import type { Ids } from './ids.ts';
import type { SignalingLimits } from './limits.ts';
import { type Member, Room, sourceOf } from './room.ts';
import type { Selector } from './selector.ts';

export interface PresenceOptions<C> extends Ids {
  readonly limits: SignalingLimits;
  readonly send: (socket: C, message: ServerMessage) => void;
}

/** The persisted state of a member. */
export interface MemberState<C> extends Omit<Member<C>, 'room'> {
  readonly room: string;
}

/** The persisted state of all members. `away` lists peer ids in the order they disconnected. */
export interface PresenceState<C> {
  readonly members: readonly MemberState<C>[];
  readonly away: readonly string[];
}

/** The result of joining or resuming. */
export interface Placed<C> {
  readonly member: Member<C>;
  /** The socket that the new one displaced. */
  readonly replaced: C | undefined;
}

/** A socket that is asking to join a room. */
export interface JoinRequest<C> {
  readonly socket: C;
  /** The user or address that the member counts against. See `sourceOf()`. */
  readonly source: string;
}

/**
 * Tracks room membership. Notifies each member of every change in its room exactly once, with
 * consecutive sequence numbers.
 */
export class HubPresence<C> {
  readonly #limits: SignalingLimits;
  readonly #randomId: () => string;
  readonly #digest: (text: string) => string;
  readonly #send: (socket: C, message: ServerMessage) => void;
  readonly #rooms = new Map<string, Room<C>>();
  /** Away members, in the order they disconnected. */
  readonly #away = new Set<Member<C>>();

  constructor({ limits, randomId, digest, send }: PresenceOptions<C>) {
    this.#limits = limits;
    this.#randomId = randomId;
    this.#digest = digest;
    this.#send = send;
  }

  get counts(): { readonly rooms: number; readonly members: number; readonly away: number } {
    let members = 0;
    for (const room of this.#rooms.values()) members += room.members.size;
    return { rooms: this.#rooms.size, members, away: this.#away.size };
  }

  /** Adds a member to a room, or returns the reason for rejecting it. */
  join(
    roomId: string,
    { socket, source, meta }: JoinRequest<C> & { readonly meta: string | undefined },
  ): Placed<C> | 'too many rooms' | 'room full' {
    const known = this.#rooms.get(roomId);
    if (known === undefined && this.#rooms.size >= this.#limits.maxRooms) return 'too many rooms';
    const room = known ?? new Room<C>(roomId);

    const isFull = room.members.size >= this.#limits.maxRoomPeers;
    const former = isFull ? room.memberToReplace(source) : undefined;
    if (isFull && former === undefined) return 'room full';
    const replaced = former?.socket;
    if (former !== undefined) this.leave(former, 'replaced');

    const peer = this.#randomId();
    const member = { peer, room, meta, source, socket, awaySince: 0, ...NO_TOKEN, seq: 0 };
    this.#rooms.set(roomId, room);
    room.members.set(peer, member);

    const details = meta === undefined ? { peer } : { peer, meta };
    this.#broadcast(member, (seq) => ({ type: 'joined', ...details, seq }));
    return { member, replaced };
  }

  /** Returns the member of the room that a resume token belongs to. */
  memberToResume(roomId: string, token: string | undefined): Member<C> | undefined {
    return token ? this.#rooms.get(roomId)?.memberWithToken(this.#digest(token)) : undefined;
  }

  /** Moves an existing member to a new socket, even if the old one still looks open. */
  resume(
    roomId: string,
    { socket, source, token }: JoinRequest<C> & { readonly token: string | undefined },
  ): Placed<C> | undefined {
    const room = this.#rooms.get(roomId);
    if (token === undefined || room === undefined) return undefined;

    const digest = this.#digest(token);
    const member = room.memberWithToken(digest);
    if (member === undefined) return undefined;

    const replaced = member.socket;
    member.socket = socket;
    member.source = source;
    // The new token may be lost in transit, so the old one stays valid until the client sends a
    // message.
    member.formerDigest = digest;

    if (this.#away.delete(member)) {
      this.#broadcast(member, (seq) => ({ type: 'back', peer: member.peer, seq }));
    }
    return { member, replaced };
  }

  /** Issues the member's next resume token. */
  renewToken(member: Member<C>): string {
    const token = this.#randomId();
    member.resumeDigest = this.#digest(token);
    return token;
  }

  /** Marks a member as away. It can resume within `resumeWindowMs`. */
  markAway(member: Member<C>, now: number): void {
    member.socket = undefined;
    member.awaySince = now;
    this.#away.add(member);
    this.#broadcast(member, (seq) => ({ type: 'away', peer: member.peer, seq }));
    // At most `maxSockets` members may be away. Evict the oldest first.
    for (const oldest of this.#away) {
      if (this.#away.size <= this.#limits.maxSockets) break;
      this.leave(oldest, 'timeout');
    }
  }

  /** Removes a member permanently, and deletes its room if it is now empty. */
  leave(member: Member<C>, reason: LeftReason): void {
    const { room, peer } = member;
    this.#away.delete(member);
    room.members.delete(peer);
    if (room.members.size === 0) this.#rooms.delete(room.id);
    this.#broadcast(member, (seq) => ({ type: 'left', peer, reason, seq }));
  }

  /** Returns the members that match a selector. */
  find({ room, user, peer }: Selector): readonly Member<C>[] {
    const rooms = room === undefined ? [...this.#rooms.values()] : [this.#rooms.get(room)];
    const source = user === undefined ? undefined : sourceOf({ address: '', user });
    return rooms
      .flatMap((each) => [...(each?.members.values() ?? [])])
      .filter((member) => source === undefined || member.source === source)
      .filter((member) => peer === undefined || member.peer === peer);
  }

  /** Removes members that did not resume in time, and returns whether there were any. */
  sweep(now: number): boolean {
    const before = this.#away.size;
    for (const member of this.#away) {
      if (now - member.awaySince < this.#limits.resumeWindowMs) break;
      this.leave(member, 'timeout');
    }
    return this.#away.size < before;
  }

  /** When the next away member expires. */
  get nextExpiryAt(): number {
    for (const { awaySince } of this.#away) return awaySince + this.#limits.resumeWindowMs;
    return Infinity;
  }

  state(): PresenceState<C> {
    const members = [...this.#rooms.values()].flatMap(({ members }) => [...members.values()]);
    return {
      members: members.map((member) => ({ ...member, room: member.room.id })),
      away: [...this.#away].map(({ peer }) => peer),
    };
  }

  /** Restores a snapshot and returns the connected members, keyed by socket. */
  restore({ members, away }: PresenceState<C>): Map<C, Member<C>> {
    const known = new Map<string, Member<C>>();
    const present = new Map<C, Member<C>>();
    for (const saved of members) {
      const room = this.#rooms.get(saved.room) ?? new Room<C>(saved.room);
      const member = { ...saved, room };
      this.#rooms.set(room.id, room);
      room.members.set(member.peer, member);
      known.set(member.peer, member);
      if (member.socket !== undefined) present.set(member.socket, member);
    }

    for (const peer of away) {
      const member = known.get(peer);
      if (member !== undefined) this.#away.add(member);
    }
    return present;
  }

  /** Drops all rooms and members without notifying clients. */
  clear(): void {
    this.#rooms.clear();
    this.#away.clear();
  }

  #broadcast(about: Member<C>, message: (seq: number) => ServerMessage): void {
    for (const other of about.room.others(about)) {
      if (other.socket === undefined) continue;
      other.seq += 1;
      this.#send(other.socket, message(other.seq));
    }
  }
}

const NO_TOKEN = { resumeDigest: '', formerDigest: undefined };
