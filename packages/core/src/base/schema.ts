/** Whether a field has a valid value. It must not throw, whatever it is given. */
export type Check = (value: unknown) => boolean;

/** A check for every field of every message type. The compiler rejects a table that omits one. */
export type Schemas<Message extends { readonly type: string }> = {
  readonly [M in Message as M['type']]: Readonly<Record<Exclude<keyof M, 'type'>, Check>>;
};

/**
 * Creates a type guard for untrusted messages that are told apart by `type`. Extra fields are
 * allowed, so that a newer sender can add some.
 */
export function messageGuard<Message extends { readonly type: string }>(
  schemas: NoInfer<Schemas<Message>>,
): (value: unknown) => value is Message {
  // With a plain object, a type such as "constructor" would find an inherited property.
  const checks = new Map<unknown, Check>();
  for (const [type, fields] of Object.entries<object>(schemas)) checks.set(type, hasFields(fields));
  return (value): value is Message => checks.get(Object(value).type)?.(value) ?? false;
}

/** Creates a check for an object with every field of `Shape`. */
export function hasFields<Shape>(fields: NoInfer<Readonly<Record<keyof Shape, Check>>>): Check {
  const entries = Object.entries<Check>(fields);
  return (value) => {
    const object = Object(value);
    return entries.every(([name, check]) => check(object[name]));
  };
}

export const isBoolean: Check = (value) => typeof value === 'boolean';
export const isNumber: Check = (value) => typeof value === 'number';
export const isString: Check = (value) => typeof value === 'string';
/** For a field that is validated where it is used. */
export const isAnything: Check = () => true;
