import type { DoyenNode } from '@doyen/core';

/**
 * Transfers leadership away from a disconnected provider, so the room can reach the server (Y10).
 */
export class Handover {
  readonly #node: DoyenNode;
  /** Timestamps of the most recent attempts, oldest first. */
  #triedAt: readonly number[] = [];

  constructor(node: DoyenNode) {
    this.#node = node;
  }

  /** If this node is the leader, transfers leadership to one of these members. Rate limited. */
  offer(memberIds: readonly string[]): void {
    const { leadership, members } = this.#node;
    const now = performance.now();
    const first = this.#triedAt.at(-MAX_HANDOVERS);
    if (!leadership.isSelf || (first !== undefined && now - first < WINDOW_MS)) return;
    const able = members.filter(
      ({ id, candidate, status }) => memberIds.includes(id) && candidate && status === 'alive',
    );
    // With `preferVisible`, a hidden member would just pass leadership on to a visible one.
    const member = able.find(({ visibility }) => visibility === 'visible') ?? able[0];
    if (!member) return;
    this.#triedAt = [...this.#triedAt, now].slice(-MAX_HANDOVERS);
    // If the transfer fails, this node stays leader and retries when a member contacts it again.
    leadership.transfer(member.id).catch((error: unknown) => error);
  }
}

/**
 * A handover interrupts all leader work. Without a limit, two nodes connected to different rooms
 * would trade leadership forever. The limit allows for `preferVisible`, which may return leadership
 * to a disconnected node once immediately and then every 30 s.
 */
const MAX_HANDOVERS = 3;
const WINDOW_MS = 30_000;
