import type { Dice } from './dice.ts';

/**
 * Changes `message` in place. `donor` is another valid message, which supplies names and values.
 */
type Edit = (message: object, donor: object, dice: Dice) => void;
type Slot = readonly [parent: object, key: string, value: unknown];

/** The name of a field or type that no protocol has. */
const UNKNOWN_NAME = 'addedLater';

export const FIELD_EDITS: Record<string, Edit> = {
  'field added'(message, donor, dice) {
    const [, key, value] = dice.pick(slotsOf(donor));
    Reflect.set(dice.pick(slotsOf(message))[0], key, value);
  },
  /** Adds what only a later release knows: a field of any object, or an item of any array. */
  'unknown field added'(message, donor, dice) {
    const [parent] = dice.pick(slotsOf(message));
    const [, , value] = dice.pick(slotsOf(donor));
    Reflect.set(parent, Array.isArray(parent) ? parent.length : UNKNOWN_NAME, value);
  },
  'unknown type'(message) {
    Reflect.set(message, 'type', UNKNOWN_NAME);
  },
  /** Adds another message's fields, to catch code that infers a message's type from its fields. */
  'fields merged'(message, donor) {
    Object.assign(message, { ...donor, ...message });
  },
  'field removed'(message, _, dice) {
    const [parent, key] = dice.pick(slotsOf(message));
    Reflect.deleteProperty(parent, key);
  },
  'field damaged'(message, _, dice) {
    const [parent, key] = dice.pick(slotsOf(message));
    Reflect.set(parent, key, dice.pick(JUNK));
  },
  /** Usually leaves the message well formed, so that it gets past the parser. */
  'field replaced'(message, donor, dice) {
    const [parent, key, old] = dice.pick(slotsOf(message));
    const similar = slotsOf(donor).filter(([, , value]) => typeof value === typeof old);
    if (similar.length > 0) Reflect.set(parent, key, dice.pick(similar)[2]);
  },
};

/** Every field and item, at any depth. */
function slotsOf(parent: unknown): Slot[] {
  if (typeof parent !== 'object' || parent === null) return [];
  return Object.entries(parent).flatMap(([key, value]) => [
    [parent, key, value],
    ...slotsOf(value),
  ]);
}

const JUNK = [null, -1, 0, 0.5, 2 ** 40, 2 ** 53, '', '__proto__', [], {}, [[]], true];
