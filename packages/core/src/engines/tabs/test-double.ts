// Separate from join.ts, whose `import()` would otherwise be reachable from internal.ts. esbuild
// would then wrap the whole mesh engine in lazy initializers, which adds 2% to a room's Worker.
import type { DoyenNode } from '../../node/node.ts';
import { isBrowser } from '../../platform/runtime.ts';
import type { JoinTabsOptions } from './options.ts';

/** Set by `fakeTabs()`. */
export const testDouble: { join: ((options: JoinTabsOptions) => Promise<DoyenNode>) | null } = {
  join: null,
};

/** Whether `join()` has tabs to join: a browser's, or those of `fakeTabs()`. */
export function hasTabs(): boolean {
  return Boolean(testDouble.join) || isBrowser();
}
