import type { JoinTabsOptions } from '../../engines/tabs/options.ts';
import { hasTabs, testDouble } from '../../engines/tabs/test-double.ts';
import type { DoyenNode } from '../../node/node.ts';
import { openChannel } from '../../platform/denied-storage.ts';
import { joinCurrentTabs } from './site-data.ts';

/** How resources reach other tabs. Under `fakeTabs()`, those are in an in-memory browser. */
export const environment = {
  /** False during server rendering. */
  isBrowser: hasTabs,
  join: (options: JoinTabsOptions): Promise<DoyenNode> =>
    (testDouble.join ?? joinCurrentTabs)(options),
  /**
   * Listens on a BroadcastChannel until `signal` aborts. Fake tabs have no workers to hear from.
   */
  listen(name: string, listener: (data: unknown) => void, signal: AbortSignal): void {
    if (testDouble.join || signal.aborted) return;
    const channel = openChannel(name);
    channel.onmessage = ({ data }) => listener(data);
    signal.addEventListener('abort', () => channel.close());
  },
};
