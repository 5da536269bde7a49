import type { LeftReason, ServerMessage } from '../protocol/protocol.ts';
import type { Ids } from './ids.ts';
import type { SignalingLimits } from './limits.ts';
import { type Member, Room, sourceOf } from './room.ts';

/** What presence needs from its surroundings. */
export interface PresenceOptions<C> extends Ids {
  readonly limits: SignalingLimits;
  readonly send: (socket: C, message: ServerMessage) => void;
}

/** A member as a host stores it. */
export interface MemberState<C> extends Omit<Member<C>, 'room'> {
  readonly room: string;
}

/** All members as a host stores them, and the peer ids of those away, in the order in which they went. */
export interface PresenceState<C> {
  readonly members: readonly MemberState<C>[];
  readonly away: readonly string[];
}

/** The place in a room that a new socket has got. */
export interface Placed<C> {
  readonly member: Member<C>;
  /** The socket that has lost its place to the new one. */
  readonly replaced: C | undefined;
}

/** A socket that asks for a place in a room. */
export interface Seeker<C> {
  readonly socket: C;
  /** The user or the address for which the place counts; see `sourceOf`. */
  readonly source: string;
}

/** Names the members that an application removes: all that have every property given. */
export interface Removal {
  readonly room?: string;
  readonly user?: string;
  readonly peer?: string;
}

/**
 * Who is in which room, and who is away and may come back. Tells each member every change of its
 * own room once, under consecutive numbers.
 */
export class Presence<C> {
  readonly #limits: SignalingLimits;
  readonly #randomId: () => string;
  readonly #digest: (text: string) => string;
  readonly #send: (socket: C, message: ServerMessage) => void;
  readonly #rooms = new Map<string, Room<C>>();
  /** The members that are away, in the order in which they lost their sockets. */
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

  /** Adds a member to a room, or says why it cannot. */
  join(
    roomId: string,
    { socket, source, meta }: Seeker<C> & { readonly meta: string | undefined },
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
    this.#tell(member, (seq) => ({ type: 'joined', ...details, seq }));
    return { member, replaced };
  }

  /** Gives a new socket the place that its client had before, even if the old socket still seems open. */
  resume(
    roomId: string,
    { socket, source, token }: Seeker<C> & { readonly token: string | undefined },
  ): Placed<C> | undefined {
    const room = this.#rooms.get(roomId);
    if (token === undefined || room === undefined) return undefined;
    const digest = this.#digest(token);
    const member = room.memberWithToken(digest);
    if (member === undefined) return undefined;
    const replaced = member.socket;
    member.socket = socket;
    member.source = source;
    // The message with the new token may get lost, so the old one stays good until the client speaks.
    member.formerDigest = digest;
    if (this.#away.delete(member))
      this.#tell(member, (seq) => ({ type: 'back', peer: member.peer, seq }));
    return { member, replaced };
  }

  /** Issues the token with which this place can be taken over next. */
  renewToken(member: Member<C>): string {
    const token = this.#randomId();
    member.resumeDigest = this.#digest(token);
    return token;
  }

  /** A member has lost its socket. It keeps its place for `resumeWindowMs`. */
  lose(member: Member<C>, now: number): void {
    member.socket = undefined;
    member.awaySince = now;
    this.#away.add(member);
    this.#tell(member, (seq) => ({ type: 'away', peer: member.peer, seq }));
    // At most `maxSockets` members may be away. The one that has been away the longest has to leave.
    for (const oldest of this.#away) {
      if (this.#away.size <= this.#limits.maxSockets) break;
      this.leave(oldest, 'timeout');
    }
  }

  /** Removes a member for good, and its room when that is empty. */
  leave(member: Member<C>, reason: LeftReason): void {
    const { room, peer } = member;
    this.#away.delete(member);
    room.members.delete(peer);
    if (room.members.size === 0) this.#rooms.delete(room.id);
    this.#tell(member, (seq) => ({ type: 'left', peer, reason, seq }));
  }

  /** The members that an application wants to remove. */
  find({ room, user, peer }: Removal): readonly Member<C>[] {
    const rooms = room === undefined ? [...this.#rooms.values()] : [this.#rooms.get(room)];
    const source = user === undefined ? undefined : sourceOf({ address: '', user });
    return rooms
      .flatMap((each) => [...(each?.members.values() ?? [])])
      .filter((member) => source === undefined || member.source === source)
      .filter((member) => peer === undefined || member.peer === peer);
  }

  /** Removes the members that did not come back in time, and gives whether there were any. */
  sweep(now: number): boolean {
    const before = this.#away.size;
    for (const member of this.#away) {
      if (now - member.awaySince < this.#limits.resumeWindowMs) break;
      this.leave(member, 'timeout');
    }
    return this.#away.size < before;
  }

  /** `sweep()` removes the next member that is away at this time. */
  get leavesAt(): number {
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

  /** Takes over the members of an earlier hub's `state()`, and gives them by their sockets. */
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

  /** Forgets all rooms and members, and tells no client. */
  clear(): void {
    this.#rooms.clear();
    this.#away.clear();
  }

  #tell(about: Member<C>, message: (seq: number) => ServerMessage): void {
    for (const other of about.room.others(about)) {
      if (other.socket === undefined) continue;
      other.seq += 1;
      this.#send(other.socket, message(other.seq));
    }
  }
}

const NO_TOKEN = { resumeDigest: '', formerDigest: undefined };
