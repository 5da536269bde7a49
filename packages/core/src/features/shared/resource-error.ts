import { DoyenError } from '../../base/error.ts';
import { describeThrown } from '../../base/thrown.ts';
import { reportUncaught } from '../../platform/report-uncaught.ts';
import { type Definition, labelOf } from './definition.ts';

/** Gives any failure a code. */
export function resourceError(
  resource: Pick<Definition, 'name' | 'feed'>,
  cause: unknown,
): DoyenError {
  if (cause instanceof DoyenError) return cause;
  const detail = describeThrown(cause);
  const message = `${labelOf(resource)} failed: ${detail} (see error.cause)`;
  return new DoyenError('resource-failed', message, { cause });
}

/** Stands in for a listener's `onError`. A throw in the application's code is a bug (J11). */
export function logUnheard(error: DoyenError, { isThrown }: { readonly isThrown: boolean }): void {
  console.warn('[doyen]', error);
  if (isThrown) reportUncaught(error.cause ?? error);
}
