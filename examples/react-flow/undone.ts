import type { joinBoard } from './board.ts';

type Room = Awaited<ReturnType<typeof joinBoard>>;

/** Tells this person about work that a merge has undone. */
export function watchUndone(board: Room, show: (message: string) => void) {
  board.addEventListener('rollback', ({ calls, isTruncated }) => {
    for (const { fate, error } of calls) if (fate === 'rejected') show((error as Error).message);
    if (isTruncated) show('Some older changes may have been lost.');
  });

  // If the other side's calls are replayed, they replace older work without a rollback here.
  let before = board.value;
  board.subscribe(() => {
    const { cards, removedApart } = board.value;
    for (const [id, { title, renamed }] of cards === before.cards
      ? []
      : Object.entries(before.cards)) {
      if (renamed?.by !== board.user) continue;
      const card = cards[id];
      const isReplaced =
        card?.renamed && card.renamed.at > renamed.at && card.renamed.was !== title;
      if (isReplaced && card.renamed?.by !== board.user && card.title !== title)
        show(`Your title “${title}” was undone, because there is a newer one.`);
      if (!card && removedApart?.includes(id)) show(`Your card “${title}” has been deleted.`);
    }
    before = board.value;
  });
}
