import type { RoomOptions } from '@doyen/room';

export type Point = { x: number; y: number };
export type Card = {
  title: string;
  position: Point;
  /** The latest rename, and the title that its author saw. */
  renamed?: { at: number; by: string; was: string };
  movedAt?: number;
};
/** `was` is the title that the caller sees. */
export type Rename = { id: string; title: string; was?: string };
export type Edge = { source: string; target: string };
/** By card id. */
export type Positions = Record<string, Point>;

export type Content = { cards: Record<string, Card>; edges: Record<string, Edge> };
export type State = Content & {
  isSeeded: boolean;
  /** The latest renamed cards that a merge has deleted, so that whoever renamed them can be told. */
  removedApart?: string[];
};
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
