import type { Replicated } from './replicated.ts';

/**
 * Makes a state that `replicated()` has just returned show this device's copy until it is ready (R36).
 *
 * @returns A function that says whether it is showing one. A `change` event fires when it starts to.
 */
export function showSavedCopy(
  state: object,
  options: { readonly isPublic: boolean },
): () => boolean {
  return (state as Replicated<unknown>).showSavedCopy(options.isPublic);
}
