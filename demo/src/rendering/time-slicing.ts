/** Short enough that the thread still handles messages promptly. */
const SLICE_MS = 10;

const turn = new MessageChannel();

/**
 * Runs one generator at a time to completion without blocking the event loop.
 *
 * @param gate - Called after each slice. Work is paused until the promise that it returns resolves.
 */
export async function runInSlices<T>(
  work: Generator<void, T, void>,
  gate?: () => Promise<void> | null,
): Promise<T> {
  for (;;) {
    const sliceEnd = performance.now() + SLICE_MS;
    let step = work.next();
    while (!step.done && performance.now() < sliceEnd) step = work.next();
    await nextTurn();
    await gate?.();
    if (step.done) return step.value;
  }
}

/** Yields to the event loop. A timer would be throttled in a hidden tab. */
function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    turn.port1.onmessage = () => resolve();
    turn.port2.postMessage(null);
  });
}
