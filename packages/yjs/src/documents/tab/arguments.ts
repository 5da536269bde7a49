import { checkValue, formatValue, type Rule } from '@doyen/core/internal';
import { MAX_LISTED_DOCUMENTS } from '../limits.ts';
import type { Version } from '../store.ts';

export function checkName(name: unknown, operation: string): void {
  checkValue("the document's name", name, DOCUMENT_NAME, operation);
}

/** Returns a copy of the argument of `keepOffline()`. */
export function checkVersions(versions: object): [string, Version][] {
  checkValue('versions', versions, VERSIONS, 'keepOffline()');

  const entries = Object.entries(versions);
  if (entries.length > MAX_LISTED_DOCUMENTS) {
    throw new RangeError(
      `keepOffline(): the list has ${entries.length} documents, and the limit is ${MAX_LISTED_DOCUMENTS}. List only the most recent ones.`,
    );
  }

  for (const [name, version] of entries) {
    checkName(name, 'keepOffline()');
    checkValue(`the version of ${formatValue(name)}`, version, VERSION, 'keepOffline()');
  }
  return entries;
}

/** Hocuspocus ends a name at a NUL, and UTF-8 makes all lone surrogates the same character. */
const DOCUMENT_NAME: Rule = {
  type: 'string',
  expected: 'a string of 1 to 1,000 valid characters',
  isMet: (value) => typeof value === 'string' && /^[^\0\p{Cs}]{1,1000}$/u.test(value),
};

/** An array, a `Map` or a promise would pass for a list with other names, or with none. */
const VERSIONS: Rule = {
  expected: 'a plain object of versions by name, as in { groceries: 17 }',
  isMet: (value) => Object.prototype.toString.call(value) === '[object Object]',
};

const VERSION: Rule = {
  expected: 'a string or a number from your server',
  isMet: (value) => typeof value === 'string' || Number.isFinite(value),
};
