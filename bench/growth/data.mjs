// @ts-check
import { sizesOf } from './ratios.mjs';

/**
 * Returns rows at a usual size and ten times that, and a shape that nothing is tuned for.
 *
 * @param {{ isSmoke: boolean }} options
 * @returns {{ name: string, items: unknown[] }[]}
 */
export function datasets(options) {
  const sizes = sizesOf(1000, options);
  /** @param {string} name @param {number} length @param {(id: number) => unknown} make */
  const list = (name, length, make) => ({
    name: `${length} ${name}`,
    items: Array.from({ length }, (_, id) => make(id)),
  });

  return [
    ...sizes.map((length) =>
      list('rows', length, (id) => ({ id, name: `Customer ${id}`, total: id / 7, isPaid: true })),
    ),
    list('strokes', sizes[0], (id) => Array.from({ length: 10 }, (_, at) => [id / 7, at / 3])),
  ];
}
