import type { DoyenNode } from '@doyen/core';
import { expect, test } from 'vitest';
import { freeSeat } from '../src/editor/seat.ts';

test('an editor gives up its seat to an older one, but not to its own closed predecessor', () => {
  const members = [
    { id: 'old', startedAt: 1, meta: { seat: 0 } },
    { id: 'new', startedAt: 2, meta: { seat: 0 } },
  ];
  const node = { id: 'new', members } as unknown as DoyenNode;

  expect(freeSeat(node, 0, [])).toBe(2);
  expect(freeSeat(node, 0, ['old'])).toBe(0);
});
