import { formatDuration, TIMED_OUT, within } from '@doyen/core/internal';
import type { Store } from '@doyen/core/store';

/** The exclusive use of one room's storage. Once it is lost, no write succeeds. */
export interface Claim {
  readonly store: Required<Store>;
  /** Rejects unless the claim is still held. */
  verify(): Promise<void>;
  /** Deletes all that is stored of the room. */
  erase(): Promise<void>;
  release(): Promise<void>;
}

/**
 * Claims one room. Resolves to `null` if another instance has it.
 *
 * @param onLost - Called if the claim has been lost before its release, or may have been.
 */
export type ClaimRoom = (onLost: () => void) => Promise<Claim | null>;

/** Runs a storage operation, for example with a deadline. */
export type Wrapper = <T>(operation: () => Promise<T>) => Promise<T>;

/** Returns a claim whose every operation runs inside `around`. */
export function wrapClaim(claim: Claim, around: Wrapper): Claim {
  return {
    store: wrapStore(claim.store, around),
    verify: () => around(() => claim.verify()),
    erase: () => around(() => claim.erase()),
    release: () => around(() => claim.release()),
  };
}

/** Returns a store whose every operation runs inside `around`. */
export function wrapStore(store: Required<Store>, around: Wrapper): Required<Store> {
  return {
    read: (key) => around(() => store.read(key)),
    write: (key, next, previous) => around(() => store.write(key, next, previous)),
    journal(key) {
      const journal = store.journal(key);
      return {
        read: () => around(() => journal.read()),
        append: (entry) => around(() => journal.append(entry)),
        compact: (snapshot) => around(() => journal.compact(snapshot)),
        delete: () => around(() => journal.delete()),
        close: () => journal.close(),
      };
    },
  };
}

/** A server whose storage hung would keep answering heartbeats, so its visitors would wait forever. */
export async function withDeadline<T>(operation: () => Promise<T>): Promise<T> {
  const result = await within(STORAGE_MS, operation());
  if (result !== TIMED_OUT) return result;
  throw new Error(`The rooms' storage did not answer within ${formatDuration(STORAGE_MS)}.`);
}

export const STORAGE_MS = 5000;
