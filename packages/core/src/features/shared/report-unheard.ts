import type { DoyenError } from '../../base/error.ts';
import { describeThrown } from '../../base/thrown.ts';
import { FaultWarnings } from '../../node/fault-warnings.ts';
import { reportUncaught } from '../../platform/report-uncaught.ts';
import { SYSTEM_CLOCK } from '../../platform/system-clock.ts';
import { callListener } from './call-listener.ts';
import type { Definition } from './definition.ts';

/** One for all of a resource's listeners, or an outage would be reported for each of its topics. */
const limits = new WeakMap<Definition, FaultWarnings>();

/** Stands in for a listener's `onError`. A throw in the application's code is a bug (J11). */
export function reportUnheard(definition: Definition, error: DoyenError, isThrown: boolean): void {
  const { onFault } = definition;
  if (!onFault) console.warn('[doyen]', error);

  const limit = limits.get(definition) ?? new FaultWarnings();
  limits.set(definition, limit);
  const code = isThrown ? 'callback-failed' : 'service-failed';
  const { message, cause = error } = error;
  if (!limit.admit({ code, message: describeThrown(cause) }, SYSTEM_CLOCK.now())) return;

  if (onFault) callListener(() => onFault({ code, message, cause }));
  else if (isThrown) reportUncaught(cause);
}
