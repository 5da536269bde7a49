import type { PeerInfo } from '../protocol/protocol.ts';

/** The network address of a client, and its user where the application has named one. */
export interface Client {
  readonly address: string;
  readonly user: string | undefined;
}

/** One peer's place in a room. It outlives the socket by the resume window. */
export interface Member<C> {
  readonly peer: string;
  readonly room: Room<C>;
  readonly meta: string | undefined;
  /** The user or the address for which its place counts; see {@link sourceOf}. */
  source: string;
  /** Its socket, `undefined` while it is away. */
  socket: C | undefined;
  awaySince: number;
  /** Digest of the token that may take this place over. */
  resumeDigest: string;
  /** Digest of the token before that, until the client has shown that it got the new one. */
  formerDigest: string | undefined;
  /** Number of the last change of the room that the hub has told this member. */
  seq: number;
}

/** Limits count a client for its user where the application has named one, else for its address. */
export const sourceOf = ({ address, user }: Client): string =>
  user === undefined ? address : `user ${user}`;

/** The peers that meet under one room id. They can send to no peer of another room. */
export class Room<C> {
  readonly id: string;
  readonly members = new Map<string, Member<C>>();

  constructor(id: string) {
    this.id = id;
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
   * Chooses the member of a full room that makes way for a newcomer from `source`. The source with the most places
   * loses one if it then still has as many as the newcomer's, so no single address can fill a room. Otherwise only a
   * member of the newcomer's own source goes, if it is away, so a member whose network blinks keeps its place.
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
    // The older members of a source were there before it had too many.
    if (most.length > own.length + 1) return longestAway(most) ?? most.at(-1);
    return longestAway(own);
  }
}

function longestAway<C>(members: readonly Member<C>[]): Member<C> | undefined {
  const away = members.filter(({ socket }) => socket === undefined);
  return away.sort((a, b) => a.awaySince - b.awaySince)[0];
}

/** Compares in a time that does not depend on where two texts differ. */
function isEqual(a: string, b: string): boolean {
  if (a.length !== b.length) return false;
  let difference = 0;
  for (let i = 0; i < a.length; i += 1) difference |= a.charCodeAt(i) ^ b.charCodeAt(i);
  return difference === 0;
}
