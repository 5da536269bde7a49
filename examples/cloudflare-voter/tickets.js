// The browsers and the Durable Object all run this file.
import { quorum } from '@doyen/core';
import { replicated } from '@doyen/room/replicated';

/** The options for `join()` that every voter has in common. */
export const VOTERS = { cluster: 'voters', election: quorum({ voters: ['ada', 'bob', 'edge'] }) };

const actions = {
  /** @param {{ issued: number }} draft */
  take(draft) {
    draft.issued += 1;
    return draft.issued;
  },
};

/**
 * Opens a ticket dispenser that never issues a number twice.
 *
 * @param {import('@doyen/core').DoyenNode} node
 */
export function openTickets(node) {
  return replicated(node, 'tickets', { issued: 0 }, { actions });
}
