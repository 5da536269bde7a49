import { DoyenError, hasIndexedDb, SYSTEM_CLOCK } from '@doyen/core/internal';
import { browserJournals, findStoredCopies } from './runtime/copies/browser.ts';
import { CopiesIndex } from './runtime/copies/journal-index.ts';
import { discardUnsavedWork } from './runtime/copies/unsaved-work.ts';

/**
 * Deletes every room that this site has saved in this browser, as a logout should. That covers all
 * clusters, secrets and users, and includes calls that no other device has yet. It needs no open
 * room.
 *
 * Rooms that are open, in any tab, continue in memory but never save again, so leave them too.
 * Rooms that are opened afterward save as usual. Other devices keep their copies.
 *
 * A room is any `replicated()` state among devices. For a state among tabs, with `quorum()` or in a
 * `store` other than `indexedDbStore()`, call its `forget()`. Without IndexedDB, as in Node, this
 * does nothing.
 *
 * @returns A promise that resolves once no copy can be read. It does not wait for frozen tabs.
 * @throws {@link DoyenError} `storage-failed` if storage fails or does not answer. Call it again.
 * @example
 * await forgetAll();
 * location.replace('/login');
 */
export async function forgetAll(): Promise<void> {
  discardUnsavedWork();
  if (!hasIndexedDb()) return;

  try {
    const deletions = [...(await findStoredCopies(SYSTEM_CLOCK))].map(([prefix, keys]) => {
      const device = { open: browserJournals(prefix), clock: SYSTEM_CLOCK };
      // Damage to what is being deleted is not worth a report.
      return new CopiesIndex(device, () => undefined).forgetAll(keys);
    });
    await Promise.all(deletions);
  } catch (cause) {
    const message = `forgetAll(): could not delete the saved rooms. Close this site's other tabs, and try again. ${String(cause)}`;
    throw new DoyenError('storage-failed', message, { cause });
  }
}
