import type { TestOptions } from 'vitest';

/**
 * Options for a test or a `describe()` that only the nightly run needs, because the gate plays the
 * same story on another server, runtime, package manager or simulated network.
 */
export const REPEAT: TestOptions = { tags: ['repeat'] };

/** Returns {@link REPEAT} for the cases of a table that the gate can do without. */
export function repeatIf(isRepeat: boolean): TestOptions {
  return isRepeat ? REPEAT : {};
}
