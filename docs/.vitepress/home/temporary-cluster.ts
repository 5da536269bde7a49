const JOURNAL_NAME = /^doyen-journal\/(home-\w+)\/counter$/;
const ROLL_CALL_MS = 3000;

type RollCall = { type: 'ask' } | { type: 'present'; cluster: string };

/**
 * Returns a cluster name that no other tab uses, and deletes its counter when `signal` aborts.
 *
 * A closing tab may not get that far, so this also deletes counters that no open tab claims. It
 * asks over a BroadcastChannel, because plain HTTP has no Web Locks.
 */
export function temporaryCluster(signal: AbortSignal): string {
  const cluster = `home-${Math.random().toString(36).slice(2)}`;
  const claimed = new Set([cluster]);
  const channel = new BroadcastChannel('doyen-home');
  const post = (message: RollCall) => channel.postMessage(message);
  channel.onmessage = ({ data }: MessageEvent<RollCall>) => {
    if (data.type === 'ask') post({ type: 'present', cluster });
    else claimed.add(data.cluster);
  };

  async function deleteUnclaimed(): Promise<void> {
    // Firefox before 126 cannot list databases, so the counter of a tab that crashed stays there.
    const databases = (await indexedDB.databases?.()) ?? [];
    if (signal.aborted) return;
    post({ type: 'ask' });
    await new Promise((resolve) => setTimeout(resolve, ROLL_CALL_MS));
    if (signal.aborted) return;
    for (const { name = '' } of databases) {
      const owner = JOURNAL_NAME.exec(name)?.[1];
      if (owner && !claimed.has(owner)) indexedDB.deleteDatabase(name);
    }
  }
  deleteUnclaimed().catch((error) => console.warn('Could not delete old counters.', error));

  signal.addEventListener('abort', () => {
    channel.close();
    indexedDB.deleteDatabase(`doyen-journal/${cluster}/counter`);
  });
  return cluster;
}
