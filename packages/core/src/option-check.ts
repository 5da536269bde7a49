const NAME_BYTES_MAX = 128;
/** 2^52: a clock can still add it to its time without rounding, and no caller needs a larger number. */
const INTEGER_MAX = 0x10_0000_0000_0000;

/**
 * How a function checks one option. A value for which `isMet` is false is refused: with a RangeError when
 * its `typeof` is `type`, else with a TypeError, and both say the `expectation`. Without `isMet` the type
 * alone decides.
 */
export type Rule = readonly [
  type: string,
  expectation: string,
  isMet?: (value: unknown) => boolean,
];

/** All options of a function. */
export type Rules<Options> = { readonly [Name in keyof Required<Options>]: Rule };

/**
 * Checks the options that a caller gives to a function which needs none of them. An option that the
 * function does not know is refused, because the caller has probably misspelt it.
 *
 * @throws TypeError, or RangeError for a value of the right type, that names the option, what was
 * expected and what came.
 */
export function checkOptions<Options>(rules: Rules<Options>, given: unknown): void {
  checkValue('options', given, OBJECT);
  for (const [name, value] of Object.entries<unknown>(Object(given))) {
    if (!Object.hasOwn(rules, name)) throw new TypeError(`${name} is no option`);
    if (value !== undefined) checkValue(name, value, rules[name as keyof Options]);
  }
}

/** Checks options as `checkOptions` does, and refuses a caller that leaves out one of `names`. */
export function checkRequired<Options>(
  rules: Rules<Options>,
  given: unknown,
  names: readonly (keyof Options & string)[],
): void {
  checkOptions(rules, given);
  for (const name of names) checkValue(name, Object(given)[name], rules[name]);
}

/** Checks the parts of the option `of` as `checkRequired` does; errors call them `of.part`. */
export function checkParts<Options>(
  of: string,
  rules: Rules<Options>,
  given: unknown,
  names: readonly (keyof Options & string)[] = [],
): void {
  checkValue(of, given, OBJECT);
  const full = (name: string) => `${of}.${name}`;
  const parts = <Part>(whole: Readonly<Record<string, Part>>) =>
    Object.fromEntries(Object.entries(whole).map(([name, part]) => [full(name), part]));
  checkRequired(parts<Rule>(rules), parts(Object(given)), names.map(full));
}

/** Checks one argument; throws as `checkOptions` does. */
export function checkValue(name: string, value: unknown, rule: Rule): void {
  const [type, expectation, isMet = () => typeof value === type] = rule;
  if (isMet(value)) return;
  const ErrorClass = typeof value === type ? RangeError : TypeError;
  throw new ErrorClass(`${name} must be ${expectation}, got ${shown(value)}`);
}

/** A value for an error message: short, and never throws. */
export function shown(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 64));
  if (Object(value) !== value) return String(value);
  if (typeof value === 'function') return 'a function';
  return Array.isArray(value) ? 'an array' : 'an object';
}

/** Whether `value` may name a cluster, a node or a channel. */
export function isName(value: unknown): value is string {
  // A lone surrogate travels as another character: two ids would be one, or one two.
  return (
    typeof value === 'string' &&
    value !== '' &&
    !/[\p{Cc}\p{Cs}]/u.test(value) &&
    byteLength(value) <= NAME_BYTES_MAX
  );
}

/** Length of a text in UTF-8. */
export function byteLength(text: string): number {
  return new TextEncoder().encode(text).length;
}

export function hasMethods(value: unknown, ...names: readonly string[]): boolean {
  return names.every((name) => typeof Object(value)[name] === 'function');
}

/** Takes every object that has these methods, whatever its class: applications bring their own. */
export function withMethods(...names: readonly string[]): Rule {
  const has = (value: unknown) => hasMethods(value, ...names);
  return ['object with them', `an object with ${names.join(', ')}`, has];
}

/** A whole number from `low` to `high`. */
export function integer(low: number, high = INTEGER_MAX): Rule {
  const is = (value: unknown) =>
    Number.isSafeInteger(value) && Number(value) >= low && Number(value) <= high;
  return ['number', `an integer, ${low} ${high < INTEGER_MAX ? `to ${high}` : 'or more'}`, is];
}

/** No function and no array. */
const OBJECT: Rule = ['', 'an object', (value) => shown(value) === 'an object'];
/** A caller may give the signal of another frame, which is no instance of this frame's AbortSignal. */
export const SIGNAL: Rule = ['', 'an AbortSignal', (value) => hasMethods(value, 'throwIfAborted')];
export const FUNCTION: Rule = ['function', 'a function'];
export const BOOLEAN: Rule = ['boolean', 'true or false'];
export const TEXT: Rule = ['string', 'a string'];
/** The function checks such an option itself, later. */
export const ANYTHING: Rule = ['', 'anything', () => true];
export const NAME: Rule = [
  'string',
  `1 to ${NAME_BYTES_MAX} bytes of UTF-8 without control characters`,
  isName,
];
export const DURATION: Rule = [
  'number',
  '0 or more milliseconds',
  (value) => typeof value === 'number' && value >= 0,
];
