import { useEffect, useReducer } from 'react';

/**
 * Reads the clock that a room's actions see as `call.now`, and rerenders at an interval. Unlike
 * `Date.now()`, it agrees across devices.
 *
 * @param room - The `room` from {@link useRoom}, a `replicated()` state, or `null` or `undefined`.
 * @param intervalMs - How often to rerender, in milliseconds. Defaults to 250.
 * @returns The time in milliseconds, or 0 without a room.
 * @example
 * const seconds = Math.max(0, Math.ceil((endsAt - useNow(room)) / 1000));
 */
export function useNow(
  room: { readonly now: number } | null | undefined,
  intervalMs = 250,
): number {
  const [, tick] = useReducer((count: number) => count + 1, 0);
  useEffect(() => {
    if (!room) return;
    const timer = setInterval(tick, intervalMs);
    return () => clearInterval(timer);
  }, [room, intervalMs]);

  // A time kept from the last tick would make a new countdown of 60 s start at 61.
  return room?.now ?? 0;
}
