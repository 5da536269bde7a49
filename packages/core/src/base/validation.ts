const MAX_NAME_BYTES = 128;
/** Small enough to add to a timestamp without losing precision. */
const MAX_INTEGER = 2 ** 52;

/**
 * Validates one option. If `isMet` fails, the error quotes `expectation`: a RangeError if the
 * value's `typeof` is `type`, otherwise a TypeError. Without `isMet`, only the type is checked.
 */
export type Rule = readonly [
  type: string,
  expectation: string,
  isMet?: (value: unknown) => boolean,
];

/** A rule for every option. */
export type Rules<Options> = { readonly [Name in keyof Required<Options>]: Rule };

/**
 * Validates an options object in which every option is optional. Unknown options are rejected, because
 * they are usually typos.
 *
 * @param operation - The function to name in error messages, such as `'join()'`.
 * @throws TypeError, or RangeError for an invalid value of the right type.
 */
export function checkOptions<Options>(
  rules: Rules<Options>,
  given: unknown,
  operation?: string,
): void {
  checkValue('options', given, OBJECT, operation);
  for (const [name, value] of Object.entries<unknown>(Object(given))) {
    if (!Object.hasOwn(rules, name)) {
      const valid = Object.keys(rules).join(', ');
      throw new TypeError(
        `${prefix(operation)}unknown option ${formatValue(name)}. Valid options: ${valid}.`,
      );
    }
    if (value !== undefined) checkValue(name, value, rules[name as keyof Options], operation);
  }
}

/** Like {@link checkOptions}, but the options in `names` are required. */
export function checkRequired<Options>(
  rules: Rules<Options>,
  given: unknown,
  names: readonly (keyof Options & string)[],
  operation?: string,
): void {
  checkOptions(rules, given, operation);
  for (const name of names) checkValue(name, Object(given)[name], rules[name], operation);
}

/** Like {@link checkRequired}, for the nested option `of`. Errors refer to its fields as `of.field`. */
export function checkParts<Options>(
  of: string,
  rules: Rules<Options>,
  given: unknown,
  names: readonly (keyof Options & string)[],
  operation: string,
): void {
  checkValue(of, given, OBJECT, operation);
  const full = (name: string) => `${of}.${name}`;
  const parts = <Part>(whole: Readonly<Record<string, Part>>) =>
    Object.fromEntries(Object.entries(whole).map(([name, part]) => [full(name), part]));
  checkRequired(parts<Rule>(rules), parts(Object(given)), names.map(full), operation);
}

/** Validates one argument. Throws like {@link checkOptions}. */
export function checkValue(name: string, value: unknown, rule: Rule, operation?: string): void {
  const [type, expectation, isMet = () => typeof value === type] = rule;
  if (isMet(value)) return;
  const ErrorClass = typeof value === type ? RangeError : TypeError;
  throw new ErrorClass(
    `${prefix(operation)}${name} must be ${expectation}, got ${formatValue(value)}`,
  );
}

function prefix(operation: string | undefined): string {
  return operation ? `${operation}: ` : '';
}

/** Formats a value briefly for an error message. */
export function formatValue(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 64));
  if (Object(value) !== value) return String(value);
  if (typeof value === 'function') return 'a function';
  return Array.isArray(value) ? 'an array' : 'an object';
}

/** Whether `value` may name a cluster, a node or a channel. */
export function isName(value: unknown): value is string {
  // UTF-8 encoding replaces lone surrogates, so distinct ids could collide on the wire.
  return (
    typeof value === 'string' &&
    value !== '' &&
    !/[\p{Cc}\p{Cs}]/u.test(value) &&
    byteLength(value) <= MAX_NAME_BYTES
  );
}

/** The length of a string in UTF-8. */
export function byteLength(text: string): number {
  return new TextEncoder().encode(text).length;
}

export function hasMethods(value: unknown, ...names: readonly string[]): boolean {
  return names.every((name) => typeof Object(value)[name] === 'function');
}

/**
 * Accepts any object with these methods, so that applications can pass their own implementations.
 */
export function withMethods(...names: readonly string[]): Rule {
  const has = (value: unknown) => hasMethods(value, ...names);
  return ['object with them', `an object with ${names.join(', ')}`, has];
}

/** Accepts integers from `low` to `high`, inclusive. */
export function integer(low: number, high = MAX_INTEGER): Rule {
  const is = (value: unknown) =>
    Number.isSafeInteger(value) && Number(value) >= low && Number(value) <= high;
  return ['number', `an integer, ${low} ${high < MAX_INTEGER ? `to ${high}` : 'or more'}`, is];
}

export const OBJECT: Rule = [
  '',
  'an object',
  (value) => typeof value === 'object' && value !== null && !Array.isArray(value),
];
/** Duck-typed, because `instanceof` fails for a signal from another frame. */
export const SIGNAL: Rule = ['', 'an AbortSignal', (value) => hasMethods(value, 'throwIfAborted')];
export const FUNCTION: Rule = ['function', 'a function'];
export const BOOLEAN: Rule = ['boolean', 'true or false'];
export const TEXT: Rule = ['string', 'a string'];
/** For options that are validated separately. */
export const ANYTHING: Rule = ['', 'anything', () => true];
export const NAME: Rule = [
  'string',
  `1 to ${MAX_NAME_BYTES} bytes of UTF-8 without control characters`,
  isName,
];
export const DURATION: Rule = [
  'number',
  '0 or more milliseconds',
  (value) => typeof value === 'number' && value >= 0,
];
