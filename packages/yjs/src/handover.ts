import type { DoyenNode } from '@doyen/core';

/** Hands over the lead of a node that is disconnected from a room, as only the leader may connect there. */
export class Handover {
  readonly #node: DoyenNode;
  /** The times of this node's last tries, the latest at the end. */
  #triedAt: readonly number[] = [];

  constructor(node: DoyenNode) {
    this.#node = node;
  }

  /** If this node leads, hands the lead to one of these members that may lead; not often. */
  offer(memberIds: readonly string[]): void {
    const { leadership, members } = this.#node;
    const now = performance.now();
    const first = this.#triedAt.at(-MAX_HANDOVERS);
    if (!leadership.isSelf || (first !== undefined && now - first < WINDOW_MS)) return;
    const able = members.filter(
      ({ id, candidate, status }) => memberIds.includes(id) && candidate && status === 'alive',
    );
    // A hidden member with `preferVisible` would only hand the lead on to a visible one.
    const member = able.find(({ visibility }) => visibility === 'visible') ?? able[0];
    if (!member) return;
    this.#triedAt = [...this.#triedAt, now].slice(-MAX_HANDOVERS);
    // When the other member does not take over, this node leads on, until a member calls it again.
    leadership.transfer(member.id).catch((error: unknown) => error);
  }
}

/**
 * A handover interrupts everything that the leader does. Without a limit, two nodes that are each
 * connected to another room would hand the lead to and fro without end. `preferVisible` may give the lead
 * back to a disconnected node once at once, and then every 30 s.
 */
const MAX_HANDOVERS = 3;
const WINDOW_MS = 30_000;
