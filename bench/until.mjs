import { setTimeout } from 'node:timers/promises';

/** Polls until `isMet` returns a truthy value. The timeout error includes `what`. */
export async function until(isMet, what = isMet) {
  for (const end = performance.now() + LIMIT_MS; !(await isMet()); await setTimeout(POLL_MS)) {
    if (performance.now() > end)
      throw new Error(`Timed out after ${LIMIT_MS} ms waiting for: ${what}`);
  }
}

/** Allows for a loaded machine. */
const LIMIT_MS = 60_000;
const POLL_MS = 5;
