// What to tell the author of an edit that was refused, and how to apply it anyway.
import type { RolledBackCall } from '@doyen/room';
import type { Arrow, Content, Moves, Removal, Rename } from './model.ts';
import { contentOf, idsOf } from './model.ts';
import type { Board } from './use-flow.ts';

export interface Refusal {
  text: string;
  /**
   * Makes the edit again, naming what the board shows now. A `force` flag could itself arrive late,
   * and would then overwrite work that its author never saw.
   */
  anyway?: { label: string; apply(actions: Board['actions']): void };
}

/** @param board - What the edit's author sees now. */
export function explainRefusal({ name, input, error }: RolledBackCall, board: Content): Refusal {
  const reason = (error as Error).message;
  const refusal = explainEdit(name, input, board);
  if (!refusal) return { text: reason };

  // "Rename anyway" replaces the current title, which can be newer than the one in the reason.
  const title = name === 'rename' ? board.cards[(input as Rename).id]?.title : undefined;
  const news = title === undefined || reason.includes(`“${title}”`) ? '' : ` It is now “${title}”.`;
  return { ...refusal, text: `${refusal.text} was undone. ${reason}${news}` };
}

function explainEdit(name: string, input: unknown, board: Content): Refusal | undefined {
  if (name === 'rename') return explainRename(input as Rename, board);
  if (name === 'move') return explainMove(input as Moves, board);
  if (name === 'connect') return explainArrow(input as Arrow, board);
  if (name === 'remove') return explainRemoval(input as Removal, board);
  return undefined;
}

function explainRename(rename: Rename, { cards }: Content): Refusal {
  const { id, title } = rename;
  const card = cards[id];
  const was = card?.title ?? rename.was ?? title;
  const position = card?.position ?? rename.position ?? { x: 0, y: 0 };

  const apply = (actions: Board['actions']) => {
    // If someone else restores the card first, `add` does nothing, and `rename` checks their title.
    if (!card) void actions.add({ id, title: was, position });
    void actions.rename({ id, title, was, position });
  };
  const label = card ? 'Rename anyway' : 'Restore the card';
  return { text: `Your title “${title}”`, anyway: { label, apply } };
}

function explainMove(refused: Moves, { cards }: Content): Refusal {
  const moves: Moves = {};
  for (const [id, { x, y }] of Object.entries(refused)) {
    if (cards[id]) moves[id] = { x, y, after: cards[id].lastMove ?? '' };
  }

  const text = 'Your move';
  if (Object.keys(moves).length === 0) return { text };
  return { text, anyway: { label: 'Move anyway', apply: (actions) => void actions.move(moves) } };
}

function explainArrow({ source, target, seen }: Arrow, { cards }: Content): Refusal {
  const from = cards[source] ?? seen?.[source];
  const to = cards[target] ?? seen?.[target];
  const text = `Your arrow${from ? ` from “${from.title}”` : ''}${to ? ` to “${to.title}”` : ''}`;
  if (!from || !to) return { text };

  const ends = { [source]: from, [target]: to };
  const deleted = Object.entries(ends).filter(([id]) => !cards[id]);
  const apply = (actions: Board['actions']) => {
    for (const [id, card] of deleted) void actions.add({ ...card, id });
    void actions.connect({ source, target, seen: ends });
  };
  return {
    text,
    anyway: { label: deleted.length ? 'Restore and connect' : 'Connect anyway', apply },
  };
}

function explainRemoval(removal: Removal, board: Content): Refusal {
  const current = contentOf(board, idsOf(removal));
  const [first, ...rest] = Object.values(Array.isArray(removal) ? current.cards : removal.cards);
  const subject = rest.length > 0 ? `${rest.length + 1} cards` : first && `“${first.title}”`;

  const text = subject ? `Your deletion of ${subject}` : 'Your deletion';
  if (idsOf(current).length === 0) return { text };
  const apply = (actions: Board['actions']) => void actions.remove(current);
  return { text, anyway: { label: 'Delete anyway', apply } };
}
