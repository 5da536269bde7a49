import { abortable } from '../../../base/promise.ts';
import { formatDuration, formatValue } from '../../../base/validation.ts';
import { setDeadline } from '../../../base/within.ts';
import type { LeadTerm } from '../../../node/term.ts';
import type { Context } from '../context.ts';
import { methodsOf } from '../delegate.ts';
import type { Methods, ServiceFactory } from '../types.ts';

export interface FactoryRun {
  readonly name: string;
  readonly factory: ServiceFactory<Methods>;
  readonly term: LeadTerm;
  readonly openTimeoutMs: number;
}

/** Runs a factory once. Rejects with its error, or as soon as its term ends. */
export async function runFactory(
  { engine, fault }: Context,
  { name, factory, term, openTimeoutMs }: FactoryRun,
): Promise<Methods> {
  // Whoever has raised the deadline expects the factory to take longer.
  const slowMs = Math.max(SLOW_MS, SLOW_SHARE * openTimeoutMs);
  const warn = (): void => {
    const message = `The factory of service ${formatValue(name)} has not resolved after ${formatDuration(slowMs)}. Calls are waiting for it.`;
    fault('service-slow', message);
  };
  const cancelWarning = setDeadline(warn, slowMs, engine.platform);

  try {
    // The result is examined even if the wait is over by then, because it may be a cleanup
    // function.
    const result = Promise.resolve(factory(term)).then((value) => methodsOf(value, term.signal));
    return await abortable(result, term.signal);
  } finally {
    cancelWarning();
  }
}

const SLOW_MS = 10_000;
const SLOW_SHARE = 0.4;
