import { DoyenError } from '../../../base/error.ts';
import { deserializeThrown, serializeThrown, type Thrown } from '../../../base/thrown.ts';
import type { Payload, Payloads } from './payload.ts';

/**
 * Packs anything that a method can throw. Fields that cannot be sent are left out. Never throws.
 */
export function packError(payloads: Payloads, error: unknown, operation: string): Payload {
  const pack = (value: unknown) => payloads.pack(value, operation, 'thrown value');
  try {
    return pack(serializeThrown(error, pack));
  } catch (problem) {
    const detail = problem instanceof Error ? problem.message : 'reading it throws';
    const message = `The error of ${operation} could not be sent. ${detail}`;
    // As a cause, it is sent field by field.
    const substitute = new DoyenError('invalid-value', message, { cause: error });
    return pack(serializeThrown(substitute, pack));
  }
}

/** Rebuilds a thrown value from remote input. Never throws. */
export function unpackError(payloads: Payloads, payload: Payload, operation: string): unknown {
  try {
    return deserializeThrown(payloads.unpack(payload, operation, 'thrown value') as Thrown);
  } catch (cause) {
    return new TypeError(`${operation} failed, and its error could not be deserialized.`, {
      cause,
    });
  }
}
