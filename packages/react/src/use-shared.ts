import type { Shared, Snapshot } from '@doyen/core/shared';
import { useMemo, useSyncExternalStore } from 'react';

/**
 * Subscribes to a `shared()` resource, and keeps it open while the component is mounted.
 *
 * When the key changes, the same render returns the new key's snapshot, never the previous key's.
 * Failures are reported in `status` and `error` rather than thrown.
 *
 * @param resource - A handle from `shared()`, or from calling a keyed resource with its key.
 * @returns The current snapshot and `api`, which is stable and never `null`: calls wait for a leader.
 * Server rendering and hydration get the initial snapshot.
 * @example
 * const { api, value, status, error } = useShared(notes(user.id));
 */
export function useShared<Api, Value>(
  resource: Shared<Api, Value>,
): Snapshot<Value> & Pick<Shared<Api, Value>, 'api'> {
  const { api, subscribe, getSnapshot, getServerSnapshot } = resource;
  const snapshot = useSyncExternalStore(subscribe, getSnapshot, getServerSnapshot);
  return useMemo(() => ({ ...snapshot, api }), [snapshot, api]);
}
