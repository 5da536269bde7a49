// The browsers and the Durable Object all run this file.
import { quorum } from '@doyen/core';
import { replicated } from '@doyen/room/replicated';

/** The options for `join()` that every voter has in common. */
export const VOTERS = { cluster: 'voters', election: quorum({ voters: ['ada', 'bob', 'edge'] }) };

/**
 * Opens a ticket dispenser that never issues a number twice.
 *
 * @param {import('@doyen/core').DoyenNode} node
 */
export function openTickets(node) {
  const initial = { issued: 0 };
  return replicated(node, 'tickets', initial, {
    actions: {
      take(draft) {
        draft.issued += 1;
        return draft.issued;
      },
    },
  });
}
