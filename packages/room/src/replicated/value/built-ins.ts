/** One object as it was before an action could reach it. */
interface Original {
  readonly prototype: object | null;
  readonly properties: ReadonlyMap<string | symbol, PropertyDescriptor>;
}

/**
 * Records the built-ins that a chain of keys can reach from a plain object or array, such as
 * `constructor.prototype`. Returns a function that restores them, and says whether any had changed.
 */
export function saveBuiltIns(): () => boolean {
  const originals = new Map<object, Original>();
  const save = (object: object | null): void => {
    if (!object || Object(object) !== object || originals.has(object)) return;

    const prototype = Reflect.getPrototypeOf(object);
    const properties = new Map(Reflect.ownKeys(object).map((key) => [key, describe(object, key)]));
    originals.set(object, { prototype, properties });
    save(prototype);
    for (const { value } of properties.values()) save(value);
  };
  save(Array);

  return () => {
    let hasChanged = false;
    originals.forEach((original, object) => {
      if (restore(object, original)) hasChanged = true;
    });
    return hasChanged;
  };
}

/**
 * Relies only on `Reflect` and `Map`, because the methods of `Object` and `Array` may be broken.
 */
function restore(object: object, { prototype, properties }: Original): boolean {
  let hasChanged = Reflect.getPrototypeOf(object) !== prototype;
  if (hasChanged) Reflect.setPrototypeOf(object, prototype);

  for (const key of Reflect.ownKeys(object)) {
    if (properties.has(key)) continue;
    Reflect.deleteProperty(object, key);
    hasChanged = true;
  }

  properties.forEach((original, key) => {
    const current = Reflect.getOwnPropertyDescriptor(object, key);
    if (current && is(current.value, original.value)) return;
    // A `get` that was added to `Object.prototype` would otherwise make the descriptor invalid.
    Reflect.setPrototypeOf(original, null);
    Reflect.defineProperty(object, key, original);
    hasChanged = true;
  });

  return hasChanged;
}

const { is } = Object;
const describe = (object: object, key: PropertyKey) =>
  Reflect.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
