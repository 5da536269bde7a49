import type { PeerInfo } from '../protocol/protocol.ts';

/** A client's network address, and its user id if `authorize` returned one. */
export interface Client {
  readonly address: string;
  readonly user: string | undefined;
}

/** A peer's membership in a room. It outlives the socket by the resume window. */
export interface Member<C> {
  readonly peer: string;
  readonly room: Room<C>;
  readonly meta: string | undefined;
  /** The user or address that the member counts against. See {@link sourceOf}. */
  source: string;
  /** Its socket, `undefined` while it is away. */
  socket: C | undefined;
  awaySince: number;
  /** The digest of the current resume token. */
  resumeDigest: string;
  /** The digest of the previous token, kept until the client confirms the current one. */
  formerDigest: string | undefined;
  /** The sequence number of the last presence change sent to this member. */
  seq: number;
}

/**
 * Returns the key that a client's limits are counted under: its user if known, or else its address.
 */
export const sourceOf = ({ address, user }: Client): string =>
  user === undefined ? address : `user ${user}`;

/** The inverse of {@link sourceOf}, for a member whose connection is gone. */
export const userOf = (source: string): string | undefined => /^user (.*)/s.exec(source)?.[1];

/** The peers that share a room id. Signals never cross rooms. */
export class Room<C> {
  readonly id: string;
  readonly members = new Map<string, Member<C>>();

  constructor(id: string) {
    this.id = id;
  }

  /** When the latest of the members that are away lost its socket, or `-Infinity` if none is. */
  get lastAwayAt(): number {
    const away = [...this.members.values()].filter(({ socket }) => socket === undefined);
    return Math.max(...away.map(({ awaySince }) => awaySince));
  }

  /** The room as `member` sees it. */
  viewOf(member: Member<C>): PeerInfo[] {
    return this.others(member).map(({ peer, meta, socket }) => ({
      peer,
      ...(meta === undefined ? {} : { meta }),
      ...(socket === undefined ? { away: true as const } : {}),
    }));
  }

  others(member: Member<C>): Member<C>[] {
    return [...this.members.values()].filter((other) => other !== member);
  }

  /** The member that a resume token belongs to. */
  memberWithToken(digest: string): Member<C> | undefined {
    return [...this.members.values()].find(
      ({ resumeDigest, formerDigest }) =>
        isEqual(resumeDigest, digest) ||
        (formerDigest !== undefined && isEqual(formerDigest, digest)),
    );
  }

  /**
   * Picks the member to evict from a full room for a new client from `source`.
   *
   * The source with the most members loses one if it would still have as many as `source`, so no
   * address can monopolize a room. Otherwise only an away member from the same source is evicted,
   * so a brief outage does not cost a member its slot.
   */
  memberToReplace(source: string): Member<C> | undefined {
    const own: Member<C>[] = [];
    const bySource = new Map([[source, own]]);
    for (const member of this.members.values()) {
      const places = bySource.get(member.source) ?? [];
      bySource.set(member.source, places);
      places.push(member);
    }

    const [most = own] = [...bySource.values()].sort((a, b) => b.length - a.length);
    // Prefer the newest member: the older ones joined before the source exceeded its share.
    if (most.length > own.length + 1) return longestAway(most) ?? most.at(-1);
    return longestAway(own);
  }
}

function longestAway<C>(members: readonly Member<C>[]): Member<C> | undefined {
  const away = members.filter(({ socket }) => socket === undefined);
  return away.sort((a, b) => a.awaySince - b.awaySince)[0];
}

/** Compares two strings in constant time. */
function isEqual(a: string, b: string): boolean {
  if (a.length !== b.length) return false;
  let difference = 0;
  for (let i = 0; i < a.length; i += 1) difference |= a.charCodeAt(i) ^ b.charCodeAt(i);
  return difference === 0;
}
