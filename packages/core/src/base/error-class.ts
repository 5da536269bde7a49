const BUILT_IN_ERRORS = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];

/** The name of the built-in class that an error is an instance of. */
export function errorClassOf(error: object): string {
  const classes = [...BUILT_IN_ERRORS, AggregateError, DOMException];
  return classes.find((Class) => error instanceof Class)?.name ?? 'Error';
}

/**
 * Creates an error of a built-in class. The name may be remote input, so globals are never
 * consulted.
 */
export function createError(className: string, message: string): Error {
  if (className === 'AggregateError') return new AggregateError([], message);
  const Class = BUILT_IN_ERRORS.find(({ name }) => name === className) ?? Error;
  return new Class(message);
}
