import { testDouble } from '../../engines/tabs/join.ts';
import type { JoinTabsOptions } from '../../engines/tabs/options.ts';
import type { DoyenNode } from '../../node/node.ts';
import { joinCurrentTabs } from './site-data.ts';

/** How resources reach other tabs. Under `fakeTabs()`, those are in an in-memory browser. */
export const environment = {
  /** False during server rendering. */
  isBrowser: (): boolean => Boolean(testDouble.join ?? globalThis.indexedDB),
  join: (options: JoinTabsOptions): Promise<DoyenNode> =>
    (testDouble.join ?? joinCurrentTabs)(options),
};
