import type { Call } from './call.ts';

/**
 * Fails calls when their `signal` aborts. One listener per signal avoids Node's listener leak
 * warning.
 */
export class AbortWatcher {
  readonly #watches = new Map<AbortSignal, { calls: Set<Call>; onAbort: () => void }>();

  add(call: Call): void {
    const { signal } = call.init.options;
    if (signal) (this.#watches.get(signal)?.calls ?? this.#watch(signal)).add(call);
  }

  delete(call: Call): void {
    const { signal } = call.init.options;
    const watch = signal && this.#watches.get(signal);
    if (!signal || !watch?.calls.delete(call) || watch.calls.size > 0) return;
    signal.removeEventListener('abort', watch.onAbort);
    this.#watches.delete(signal);
  }

  #watch(signal: AbortSignal): Set<Call> {
    const calls = new Set<Call>();
    const onAbort = (): void => {
      for (const call of calls) {
        call.init.outcome.discardItems();
        call.fail(signal.reason);
      }
    };
    signal.addEventListener('abort', onAbort);
    this.#watches.set(signal, { calls, onAbort });
    return calls;
  }
}
