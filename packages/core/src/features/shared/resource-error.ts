import { DoyenError } from '../../base/error.ts';
import { describeThrown } from '../../base/thrown.ts';
import { formatValue } from '../../base/validation.ts';

/** Gives any failure a code. */
export function resourceError(name: string, cause: unknown): DoyenError {
  if (cause instanceof DoyenError) return cause;
  const detail = describeThrown(cause);
  const message = `shared(${formatValue(name)}) failed: ${detail} (see error.cause)`;
  return new DoyenError('resource-failed', message, { cause });
}
