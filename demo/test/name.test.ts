import { expect, it } from 'vitest';
import { colorOf } from '../src/name.ts';

it('gives each member its own color, by which the editor tells cursors apart', () => {
  const colors = Array.from({ length: 1000 }, (_, index) => colorOf(`member-${index}`));
  expect(new Set(colors).size).toBe(1000);
});
