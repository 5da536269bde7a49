/**
 * Schemas of messages that come from elsewhere. One schema both checks a message and gives its type.
 *
 * @packageDocumentation
 * @internal Shared with `@doyen/webrtc`.
 */
import { isObject, isText } from './option-check.ts';

/**
 * Checks a value that came from elsewhere, and gives a copy that has only the fields which the schema
 * describes.
 *
 * @throws when the value is not as described.
 */
export type Schema<T> = (value: unknown) => T;

type Schemas<Types> = { readonly [Name in keyof Types]: Schema<Types[Name]> };
type Flat<T> = { readonly [Name in keyof T]: T[Name] };
type Variant<Tag extends string, Types> = {
  [Name in keyof Types]: Flat<{ [Key in Tag]: Name } & Types[Name]>;
}[keyof Types];

/** A text, a number or a boolean that meets a condition. */
export function scalar<T>(isMet: (value: unknown) => boolean): Schema<T> {
  return (value) => {
    demand(isMet(value));
    return value as T;
  };
}

export const number = scalar<number>((value) => typeof value === 'number');

/** A whole number from 0. */
export const count = /* @__PURE__ */ scalar<number>(
  (value) => Number.isSafeInteger(value) && Number(value) >= 0,
);

export function text(
  lengthMax = Infinity,
  isMet: (text: string) => boolean = () => true,
): Schema<string> {
  return scalar((value) => isText(value) && value.length <= lengthMax && isMet(value));
}

export function oneOf<const T>(values: readonly T[]): Schema<T> {
  return scalar((value) => values.includes(value as T));
}

export function list<T>(item: Schema<T>, lengthMax = Infinity): Schema<readonly T[]> {
  return (value) => {
    demand(Array.isArray(value) && value.length <= lengthMax);
    return value.map((each) => item(each));
  };
}

export function either<One, Other>(one: Schema<One>, other: Schema<Other>): Schema<One | Other> {
  return (value) => read(one, value) ?? other(value);
}

export function object<Required, Optional>(
  required: Schemas<Required>,
  optional?: Schemas<Optional>,
): Schema<Flat<Required & Partial<Optional>>> {
  const schemas = Object.entries<Schema<unknown>>({ ...required, ...optional });
  return (value) => {
    const given = fieldsOf(value);
    const present = schemas.filter(([name]) => name in required || given[name] !== undefined);
    const copy = present.map(([name, schema]) => [name, schema(given[name])]);
    return Object.fromEntries(copy);
  };
}

/** An object whose field `tag` names the schema of its other fields. */
export function variant<const Tag extends string, Types>(
  tag: Tag,
  schemas: Schemas<Types>,
): Schema<Variant<Tag, Types>> {
  return (value) => {
    const name = fieldsOf(value)[tag];
    demand(isText(name) && Object.hasOwn(schemas, name));
    return { [tag]: name, ...schemas[name as keyof Types](value) } as Variant<Tag, Types>;
  };
}

/** The value as the schema gives it, or `undefined` when the schema refuses it. Never throws. */
export function read<T>(schema: Schema<T>, value: unknown): T | undefined {
  try {
    return schema(value);
  } catch {
    return undefined;
  }
}

/** The value of a JSON text, or `undefined` when the text is no JSON. Never throws. */
export function parseJson(json: string): unknown {
  return read(() => JSON.parse(json), json);
}

function fieldsOf(value: unknown): Record<string, unknown> {
  demand(isObject(value));
  return value as Record<string, unknown>;
}

function demand(isMet: boolean): asserts isMet {
  if (!isMet) throw new TypeError('wrong value');
}
