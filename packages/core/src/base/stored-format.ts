// Every kind of stored data has a format version, so that a release can tell a later one's data
// from damage (E23). A JSON record has it in `format`. Format 1 omits that field.
import { DoyenError } from './error.ts';

/**
 * Call this before validating a record, because a newer format can have any shape.
 *
 * @param subject - Names the data at the start of a sentence, as in `The stored epoch`.
 * @throws DoyenError `outdated-version` if a newer release wrote the record.
 */
export function checkFormat(record: unknown, subject: string): void {
  const format = Number(Object(record).format);
  if (format > STORED_FORMAT) throw newerFormatError(subject, `format ${format}`);
}

/** Like {@link checkFormat}, for data that is plain text in format 1, and JSON in later ones. */
export function checkTextFormat(text: string, subject: string): void {
  let record: unknown;
  try {
    record = JSON.parse(text);
  } catch {
    // It is format 1, or damaged. The caller finds out which.
    return;
  }
  checkFormat(record, subject);
}

/** The error of a request to open a database. IndexedDB's version is the format of its layout. */
export function openingErrorOf(error: Error | null, database: string): Error | null {
  if (error?.name !== 'VersionError') return error;
  return newerFormatError(`The database ${database}`, 'a higher IndexedDB version');
}

/** @param evidence - What shows that the data is newer, as in `format 2`. */
export function newerFormatError(subject: string, evidence: string): DoyenError {
  const message = `${subject} was written by a newer release of Doyen (${evidence}), and was left untouched. Upgrade Doyen to use it.`;
  return new DoyenError('outdated-version', message);
}

/** Whether an error from storage means that a newer release wrote the data. */
export const isNewerFormat = (error: unknown): error is DoyenError =>
  Object(error).code === 'outdated-version';

export const STORED_FORMAT = 1;
