// Tells a journal entry that a newer release wrote from a damaged one (R41).
import { checkFormat, DoyenError, isNewerFormat, newerFormatError } from '@doyen/core/internal';
import * as v from 'valibot';
import { hasNewerCall, isUnknownField, savedSchema, validate } from '../protocol/schema.ts';
import type { Saved } from '../protocol/snapshot.ts';

/** Parses and freezes an entry. Pass what it throws to {@link unreadableError}. */
export function parseEntry(schema: v.GenericSchema, text: string): unknown {
  const entry = JSON.parse(text);
  checkFormat(entry, SUBJECT);
  return validate(schema, entry);
}

/** @throws DoyenError `storage-corrupt`, or `outdated-version` if a newer release saved it. */
export function checkCopy(copy: { readonly saved: Saved }): void {
  const { saved } = copy;
  checkFormat(copy, SUBJECT);
  try {
    v.assert(savedSchema, saved as unknown);
  } catch (cause) {
    throw unreadableError('A saved copy is malformed.', cause);
  }
  if (hasNewerCall(saved)) throw unknownFieldError();
}

/**
 * Returns the error for stored data that could not be parsed or applied: `outdated-version` if a
 * newer release wrote it, and otherwise `storage-corrupt` with this message.
 */
export function unreadableError(message: string, cause: unknown): DoyenError {
  if (isNewerFormat(cause)) return cause;
  if (v.isValiError(cause) && isUnknownField(cause.issues[0])) return unknownFieldError();
  return new DoyenError('storage-corrupt', message, { cause });
}

export const isCorruption = (error: unknown): boolean => Object(error).code === 'storage-corrupt';

/** Damage does not add a well-formed field, and ignoring one would lose it at the next save. */
const unknownFieldError = () => newerFormatError(SUBJECT, 'it has an unknown field');

const SUBJECT = 'The saved state';
