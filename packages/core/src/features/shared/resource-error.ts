import { DoyenError } from '../../base/error.ts';
import { describeThrown } from '../../base/thrown.ts';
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
