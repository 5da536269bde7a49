import { callListener } from '../../base/call-listener.ts';
import { DoyenError } from '../../base/error.ts';
import { describeThrown } from '../../base/thrown.ts';
import type { FaultEvent } from '../../node/event.ts';
import { FaultWarnings, isBug } from '../../node/fault-warnings.ts';
import { reportUncaught } from '../../platform/report-uncaught.ts';
import { SYSTEM_CLOCK } from '../../platform/system-clock.ts';
import { type Definition, labelOf } from './definition.ts';

/** One for the whole resource, or an outage would be reported for each of its keys and topics. */
const limits = new WeakMap<Definition, FaultWarnings>();

/** A node's default warning refers to a cluster and a node, which users of `shared()` never see. */
export function reportFault(definition: Definition, fault: FaultEvent): void {
  if (!admit(definition, fault)) return;
  const { code, message, cause } = fault;
  const isWrapped = cause instanceof DoyenError && cause.code === 'resource-failed';
  const original = isWrapped ? cause.cause : cause;

  const { onFault } = definition;
  if (onFault) {
    callListener(() => onFault({ code, message, cause: original }));
    return;
  }

  const detail = code === 'service-failed' ? 'failed:' : `reported ${code}: ${message}`;
  const text = `[doyen] ${labelOf(definition)} ${detail}`;
  console.warn('%s', text, ...(original === undefined ? [] : [original]));
  if (isBug(fault)) reportUncaught(original ?? new Error(message));
}

/** Stands in for a listener's `onError`. A throw in the application's code is a bug (J11). */
export function reportUnheard(definition: Definition, error: DoyenError, isThrown: boolean): void {
  const { onFault } = definition;
  if (!onFault) console.warn('[doyen]', error);

  const code = isThrown ? 'callback-failed' : 'service-failed';
  const { message, cause = error } = error;
  if (!admit(definition, { code, message: describeThrown(cause) })) return;

  if (onFault) callListener(() => onFault({ code, message, cause }));
  else if (isThrown) reportUncaught(cause);
}

/** For `fakeTabs()`: one test's faults must not hide those of the next. */
export function forgetReports(definition: Definition): void {
  limits.delete(definition);
}

function admit(definition: Definition, fault: Pick<FaultEvent, 'code' | 'message'>): boolean {
  const limit = limits.get(definition) ?? new FaultWarnings();
  limits.set(definition, limit);
  return limit.admit(fault, SYSTEM_CLOCK.now());
}
