import type { Replicated, RoomTraits } from './replicated.ts';

/**
 * Turns a state that `replicated()` has just returned into that of a room. It shows this device's copy
 * until it is ready (R36), and expects the room's server if there is one (D22).
 *
 * @returns A function that says whether it is showing a copy. A `change` event fires when it starts to.
 */
export function openAsRoom(state: object, traits: RoomTraits): () => boolean {
  return (state as Replicated<unknown>).openAsRoom(traits);
}

/** Resolves once this device's copies have been read, so that a state that shows none has none. */
export function whenCopiesLoaded(state: object): Promise<void> {
  return (state as Replicated<unknown>).loaded();
}

/** Whether a call has succeeded in the state that is shown (D23). */
export function isUsed(state: object): boolean {
  return (state as Replicated<unknown>).isUsed();
}
