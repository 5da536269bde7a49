import type { RoomOptions } from '@doyen/room';

export type Point = { x: number; y: number };
export type Card = {
  title: string;
  position: Point;
  /**
   * The id of the call that last moved the card. Comparing positions instead would refuse a move of
   * one's own new card, because a merge can make `add` choose another spot.
   */
  lastMove?: string;
};
export type Edge = { source: string; target: string };
/** By card id. */
export type Positions = Record<string, Point>;

export type Content = { cards: Record<string, Card>; edges: Record<string, Edge> };
export type State = Content & { isSeeded: boolean };

// The actions' inputs. What their author saw is optional, because a device may still have unsent
// edits from version 0.

/** An `id` restores a card that was deleted. With `isUndo`, it may overlap others again. */
export type NewCard = Card & { id?: string; isUndo?: boolean };
/** `was` is the title before its author began to type. `position` lets them restore the card. */
export type Rename = { id: string; title: string; was?: string; position?: Point };
/** By card id. `after` is the card's `lastMove` before the drag, or `''` if it had none. */
export type Moves = Record<string, Point & { after?: string }>;
/** `seen` has the two cards, so that the arrow's author can restore them. */
export type Arrow = Edge & { seen?: Content['cards'] };
/** The result of `contentOf()`. Version 0 passed only the ids. */
export type Removal = Content | string[];

export type Options = Pick<
  RoomOptions<State, never>,
  'cluster' | 'server' | 'signaling' | 'user' | 'wrapTransport'
> & { secret: string };

export const sample: Content = {
  cards: {
    idea: { title: 'Pitch the idea', position: { x: 130, y: 0 } },
    design: { title: 'Sketch it', position: { x: 0, y: 130 } },
    build: { title: 'Build it', position: { x: 260, y: 130 } },
    launch: { title: 'Launch', position: { x: 130, y: 260 } },
  },
  edges: {
    'idea>design': { source: 'idea', target: 'design' },
    'idea>build': { source: 'idea', target: 'build' },
    'build>launch': { source: 'build', target: 'launch' },
  },
};

/** Returns the cards and arrows that have these ids, and every arrow that touches those cards. */
export function contentOf({ cards, edges }: Content, ids: string[]): Content {
  const wanted = new Set(ids);
  const arrows = Object.entries(edges).filter(
    ([id, { source, target }]) => wanted.has(id) || wanted.has(source) || wanted.has(target),
  );
  return {
    cards: Object.fromEntries(ids.flatMap((id) => (cards[id] ? [[id, cards[id]]] : []))),
    edges: Object.fromEntries(arrows),
  };
}

export const idsOf = (removal: Removal): string[] =>
  Array.isArray(removal) ? removal : Object.keys({ ...removal.cards, ...removal.edges });
