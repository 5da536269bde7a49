import type { JoinTabsOptions } from '../../engines/tabs/options.ts';
import type { DoyenNode } from '../../node/node.ts';
import { joinCurrentTabs } from './site-data.ts';

/** How resources reach other tabs. Component tests replace it. */
export const environment = {
  /** False during server rendering. */
  isBrowser: (): boolean => Boolean(globalThis.indexedDB),
  join: (options: JoinTabsOptions): Promise<DoyenNode> => joinCurrentTabs(options),
};
