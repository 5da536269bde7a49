// A modified page can send any JSON object as its presence, whatever its type says. Rendering
// `name: {}` would crash everyone else's board, so components read presence only through this file.
import type { Point, Positions } from './model.ts';

type UncheckedEntry = { id: string; value: Record<string, unknown> };

export const MAX_NAME_LENGTH = 24;
const MAX_COORDINATE = 1_000_000;

/** Copies the fields that the board uses, and replaces each invalid one with a default. */
export function toPeople(others: readonly UncheckedEntry[]) {
  return others.map(({ id, value: { name, cursor, drag } }) => ({
    id,
    name: typeof name === 'string' ? name.slice(0, MAX_NAME_LENGTH) : 'Anonymous',
    cursor: toPoint(cursor),
    drag: toPositions(drag),
  }));
}

function toPositions(value: unknown): Positions {
  const entries = Object.entries(value ?? {}).map(([id, point]) => [id, toPoint(point)]);
  return Object.fromEntries(entries.filter(([, point]) => point !== null));
}

export function toPoint(value: unknown): Point | null {
  const { x, y } = Object(value);
  return isCoordinate(x) && isCoordinate(y) ? { x, y } : null;
}

const isCoordinate = (value: unknown) =>
  typeof value === 'number' && Math.abs(value) <= MAX_COORDINATE;
