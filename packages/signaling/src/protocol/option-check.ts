/**
 * How a function checks one option. It refuses a value for which `isMet` is false: with a RangeError when
 * the `typeof` of the value is `type`, else with a TypeError. Both say the `expectation`.
 */
export type Rule = readonly [type: string, expectation: string, isMet: (value: unknown) => boolean];

/** All options of a function. */
export type Rules<Options> = { readonly [Name in keyof Required<Options>]: Rule };

export const isFunction = (value: unknown): boolean => typeof value === 'function';
export const isText = (value: unknown): value is string => typeof value === 'string';
export const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null;

export const FUNCTION: Rule = ['function', 'a function', isFunction];

/** An object with all of these methods. */
export const withMethods = (...methods: string[]): Rule => [
  // No value has this `typeof`, so every wrong one is a TypeError.
  'none',
  `an object with ${methods.join(' and ')}`,
  (value) => hasMethods(value, methods),
];

export const hasMethods = (value: unknown, methods: readonly string[]): boolean =>
  methods.every((method) => isFunction(Object(value)[method]));

/**
 * Checks the options of a function, and refuses those that it does not know. If a misspelt `authorize`
 * were ignored, for example, every client could enter.
 *
 * @throws TypeError, or RangeError for a value of the right type, that names the option, what was
 * expected and what came.
 */
export function checkOptions<Options>(
  rules: Rules<Options>,
  given: unknown,
  required: readonly (keyof Options)[],
  operation: string,
): void {
  if (!isObject(given))
    throw new TypeError(`${operation}: options must be an object, got ${formatValue(given)}`);
  for (const key of Object.keys(given))
    if (!Object.hasOwn(rules, key))
      throw new TypeError(
        `${operation}: unknown option ${formatValue(key)}. Valid options: ${Object.keys(rules).join(', ')}.`,
      );
  for (const [key, [type, expectation, isMet]] of Object.entries<Rule>(rules)) {
    const value = (given as Record<string, unknown>)[key];
    const isLeftOut = value === undefined && !required.includes(key as keyof Options);
    if (isLeftOut || isMet(value)) continue;
    const ErrorClass = typeof value === type ? RangeError : TypeError;
    throw new ErrorClass(`${operation}: ${key} must be ${expectation}, got ${formatValue(value)}`);
  }
}

/** A value for an error message: short, and never throws. Of an array it shows the first values. */
export function formatValue(value: unknown, isInArray = false): string {
  if (isText(value)) return JSON.stringify(value.slice(0, 64));
  if (isFunction(value)) return 'a function';
  if (!isObject(value)) return String(value);
  if (!Array.isArray(value)) return 'an object';
  if (isInArray) return 'an array';
  return `[${value.slice(0, 5).map((each) => formatValue(each, true))}]`;
}
