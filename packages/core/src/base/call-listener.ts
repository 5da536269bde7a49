/** Runs an application's callback. As with DOM events, its error is reported as uncaught. */
export function callListener(callback: () => unknown): void {
  try {
    callback();
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}
