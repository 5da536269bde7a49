import type { Channel, DoyenNode, Member } from '@doyen/core';
import { type Advisor, adviseHandover, type Proposal } from '@doyen/core/internal';
import type { Room } from './room.ts';

/** Advises the node's handover policy to keep leadership with a connected provider (Y10). */
export class Handover implements Advisor {
  /** Prompts the policy, after the participants have changed. */
  readonly review: () => void;
  readonly #node: DoyenNode;
  readonly #room: Room;
  readonly #lifetime = new AbortController();
  /**
   * The ids of the members that were seen to be connected in this term. A disconnected provider tracks
   * no participants, so this is all that it knows.
   */
  readonly #connected = new Set<string>();
  /** The id of the member whose credentials should replace this leader's refused ones (Y15). */
  #preferred: string | null = null;
  #isClosed = false;

  constructor(node: DoyenNode, room: Room) {
    this.#node = node;
    this.#room = room;
    const { signal } = this.#lifetime;
    this.review = adviseHandover(node, this, signal);
    // A closed provider for this room may still be asking for a handover that is no longer needed.
    const channel = room.channelOn(node);
    LIFETIMES.get(channel)?.abort();
    LIFETIMES.set(channel, this.#lifetime);
    node.leadership.addEventListener('change', () => this.#onLeaderChange(), { signal });
  }

  /** Notes members that could connect the room in this provider's place. */
  offer(memberIds: readonly string[]): void {
    if (!this.#room.isLeader) return;
    for (const id of memberIds) this.#connected.add(id);
    this.review();
  }

  /** Asks for a handover to this member during the current term. `null` withdraws the request. */
  prefer(memberId: string | null): void {
    if (memberId === this.#preferred) return;
    this.#preferred = memberId;
    this.review();
  }

  /** The provider has connected, so it learns about the other members afresh. */
  reset(): void {
    this.#connected.clear();
    this.review();
  }

  /**
   * A closed room hears from nobody, so this is the last chance to find a successor. The advice stands
   * until the term ends, which lets the policy retry a failed transfer.
   */
  close(participantIds: readonly string[]): void {
    this.#isClosed = true;
    this.offer(participantIds);
    if (this.#connected.size === 0) this.#lifetime.abort();
  }

  propose(): Proposal | undefined {
    if (this.#room.isConnected) {
      const targets = this.#node.members.filter(({ id }) => id === this.#preferred);
      return targets.length > 0 ? { reason: 'provider-disconnected', targets } : undefined;
    }
    // With `preferVisible`, a hidden member would just pass leadership on to a visible one.
    const rank = ({ visibility }: Member) => (visibility === 'visible' ? 0 : 1);
    const targets = this.#node.members
      .filter(({ id }) => this.#connected.has(id))
      .sort((a, b) => rank(a) - rank(b));
    return { reason: 'provider-disconnected', targets };
  }

  veto({ id, instance }: Member): string | undefined {
    const { isConnected, participants, name } = this.#room;
    if (!isConnected || participants.get(id)?.instance === instance) return undefined;
    return `it is not connected to the Yjs room "${name}"`;
  }

  #onLeaderChange(): void {
    this.#preferred = null;
    this.#connected.clear();
    if (this.#isClosed) this.#lifetime.abort();
  }
}

/** By the room's channel, which is the same object for a node and a room name. */
const LIFETIMES = new WeakMap<Channel, AbortController>();
