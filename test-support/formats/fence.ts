import { expect } from 'vitest';
import type { Fence } from '../../packages/core/src/fence/index.ts';

/** The token that the fences in the samples have admitted last. */
const MARK = { cluster: 'épicerie 🛒', epoch: 7, holder: 'café' };

/** Checks that a restored fence knows all three parts of its mark, and can raise it. */
export async function expectMarkIntact(fence: Pick<Fence, 'open' | 'highestEpoch'>): Promise<void> {
  // The refusals come first. A fence that had lost its mark would learn it from an admitted token.
  const refusals = [
    [{ ...MARK, epoch: 6 }, 'stale'],
    [{ ...MARK, holder: 'cafe' }, 'conflict'],
    [{ ...MARK, cluster: 'epicerie', epoch: 8 }, 'foreign'],
  ] as const;
  for (const [token, verdict] of refusals) {
    await expect(fence.open(token)).rejects.toMatchObject({ verdict });
  }
  expect(await fence.highestEpoch()).toBe(7);

  await fence.open(MARK);
  await fence.open({ ...MARK, epoch: 8 });
  expect(await fence.highestEpoch()).toBe(8);
}
