import { DoyenError } from '../../../base/error.ts';
import { abortable } from '../../../base/promise.ts';
import { formatDuration, formatValue } from '../../../base/validation.ts';
import type { LeadTerm } from '../../../node/term.ts';
import type { Context } from '../context.ts';
import { methodsOf } from '../delegate.ts';
import type { Methods, ServiceFactory } from '../types.ts';

export interface FactoryRun {
  readonly name: string;
  readonly factory: ServiceFactory<Methods>;
  readonly term: LeadTerm;
  readonly timeoutMs: number;
  /** Must end the term, which stops the wait. */
  onTimeout(error: DoyenError): void;
}

/** Runs a factory once. Rejects with its error, or as soon as its term ends. */
export async function runFactory(
  { engine, fault }: Context,
  { name, factory, term, timeoutMs, onTimeout }: FactoryRun,
): Promise<Methods> {
  const subject = `The factory of service ${formatValue(name)}`;
  const cancelWarning = engine.host.timer(() => {
    const message = `${subject} has not resolved after ${formatDuration(SLOW_MS)}. Calls are waiting for it.`;
    fault('service-slow', message);
  }, SLOW_MS);
  const cancelTimeout = engine.host.timer(() => {
    const message = `${subject} did not resolve within ${formatDuration(timeoutMs)}. The next attempt gets twice as long. Raise openTimeoutMs if it is always this slow.`;
    onTimeout(new DoyenError('timeout', message));
  }, timeoutMs);
  try {
    // The result is examined even if the wait is over by then, because it may be a cleanup function.
    const result = Promise.resolve(factory(term)).then((value) => methodsOf(value, term.signal));
    return await abortable(result, term.signal);
  } finally {
    cancelWarning();
    cancelTimeout();
  }
}

const SLOW_MS = 10_000;
