import type { joinBoard } from './board.ts';

type Room = Awaited<ReturnType<typeof joinBoard>>;

/** Tells this person about work that a merge has undone. It can say the same thing twice. */
export function watchUndone(board: Room, show: (message: string) => void) {
  board.addEventListener('rollback', ({ calls, isTruncated }) => {
    const { cards, edges } = board.value;
    for (const { name, input, fate, error } of calls) {
      if (fate !== 'rejected') continue;
      if (name !== 'remove') show((error as Error).message);
      // If the other side has deleted the same things, nothing is lost.
      else if (input.some((id) => id in cards || id in edges))
        show('Your deletion was undone, because someone else has worked on that part.');
    }
    if (isTruncated) show('Some older changes may have been lost.');
  });

  // If the other side's calls are replayed, they can replace a title without a rollback here.
  let before = board.value.cards;
  board.subscribe(() => {
    if (before === board.value.cards) return;
    for (const [id, { title, renamed }] of Object.entries(board.value.cards)) {
      const old = before[id];
      if (old?.renamed?.by !== board.user || !renamed || renamed.by === board.user) continue;
      // During a merge, an older title shows until this side's calls have been replayed.
      if (renamed.at > old.renamed.at && old.title !== renamed.was)
        show(`Your title “${old.title}” was replaced by “${title}”.`);
    }
    before = board.value.cards;
  });
}
