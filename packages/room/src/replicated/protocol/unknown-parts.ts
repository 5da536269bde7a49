// Finds the types and fields that a later release has added to a message (R18a).
import type * as v from 'valibot';
import { isArray, isObject, type Json } from '../value/json.ts';
import { freeze } from '../value/memo.ts';

/** The properties through which a Valibot schema refers to the schemas of its parts. */
interface Structure {
  readonly type: string;
  readonly entries?: Readonly<Record<string, Structure>>;
  readonly item?: Structure;
  readonly items?: readonly Structure[];
  readonly literal?: unknown;
  readonly options?: readonly Structure[];
  readonly value?: Structure;
  readonly wrapped?: Structure;
}

/** Whether `message` names a type that the variant lacks. Without any type, it is malformed. */
export function hasUnknownType(variant: v.GenericSchema, message: unknown): boolean {
  const { type } = Object(message);
  return typeof type === 'string' && !optionFor(variant, type);
}

/**
 * Returns a frozen copy of `value` without the fields and trailing tuple items that `schema` lacks,
 * at any depth. It validates nothing, and leaves opaque parts, such as a call's input, as they are.
 */
export function withoutUnknownFields(schema: Structure | undefined, value: Json): Json {
  if (!schema) return value;
  const { type, entries, item, items, options, wrapped } = schema;
  if (wrapped) return withoutUnknownFields(wrapped, value);

  if (isArray(value)) {
    if (!item && !items) return value;
    const known = value.slice(0, items?.length);
    return freeze(known.map((each, at) => withoutUnknownFields(item ?? items?.[at], each)));
  }
  if (!isObject(value)) return value;

  if (type === 'variant') return withoutUnknownFields(optionFor(schema, value['type']), value);
  if (type === 'union') {
    const objectOption = options?.find((option) => option.entries);
    return withoutUnknownFields(objectOption, value);
  }
  if (!entries && type !== 'record') return value;

  const fields = Object.entries(value)
    .filter(([key]) => !entries || Object.hasOwn(entries, key))
    .map(([key, field]) => [key, withoutUnknownFields(entries?.[key] ?? schema.value, field)]);
  return freeze(Object.fromEntries(fields));
}

/** An option of a variant can be a variant itself. */
function optionFor(schema: Structure, type: unknown): Structure | undefined {
  if (schema.entries) return schema.entries['type']?.literal === type ? schema : undefined;
  return schema.options?.map((option) => optionFor(option, type)).find(Boolean);
}
