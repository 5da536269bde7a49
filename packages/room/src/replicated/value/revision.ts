// A fingerprint compares an array with what an edit has made of it. Copying and searching the array
// and the records in it would take longer than the edit, so a view stands in for the result.
import { findChangedRange, isArray, isObject, type Json, type JsonObject } from './json.ts';
import { countKeys, peekKeys, saveKeyCount, WIDE_OBJECT_KEYS } from './keys.ts';
import type { Changes, Splice } from './patch.ts';

/**
 * Returns a read-only view of a patched container, which is valid as long as `base` is unchanged.
 *
 * @param patch - Has at most one splice for each array.
 */
export function revise(base: JsonObject | readonly Json[], patch: Changes): Json {
  const revision = new Revision(base as JsonObject, patch);
  const view = new Proxy(isArray(base) ? [] : {}, revision);
  // A small object is compared with its neighbors, which is faster without a proxy.
  if (!isArray(base) && revision.size <= WIDE_OBJECT_KEYS) return { ...view } as Json;

  REVISIONS.set(view, revision);
  if (!isArray(base)) saveKeyCount(view, revision.size);
  return view as Json;
}

/** If `after` is a view of `before`, returns the only keys in which they can differ. */
export function revisedKeys(before: JsonObject, after: JsonObject): string[] | undefined {
  const revision = REVISIONS.get(after);
  return revision?.base === before ? [...revision.entries.keys()] : undefined;
}

/** Like {@link findChangedRange}, but skips what a view is known to share with its base. */
export function findRevisedRange(before: readonly Json[], after: readonly Json[]) {
  const revision = REVISIONS.get(after);
  if (revision?.base !== (before as unknown)) return findChangedRange(before, after);
  return findChangedRange(before, after, revision?.findSharedEnds());
}

class Revision implements ProxyHandler<object> {
  readonly base: JsonObject;
  /** The new value of each patched key, or `undefined` if it is deleted. */
  readonly entries = new Map<string, Json | undefined>();
  /** The number of keys or items. */
  readonly size: number;
  readonly #splice: Splice | undefined;

  constructor(base: JsonObject, patch: Changes) {
    this.base = base;
    let size = isArray(base) ? base.length : countKeys(base);

    for (const [key, change] of Object.entries(patch as JsonObject)) {
      if (isArray(base) && key === 'splice') {
        [this.#splice] = change as unknown as [Splice];
        size += this.#splice[2].length - this.#splice[1];
        continue;
      }

      // The operand of `set` or `append` is the new value, and `delete` has none.
      const operand = isArray(change) ? change[1] : change;
      const value = isObject(change) ? revise(base[key] as JsonObject, change as Changes) : operand;
      this.entries.set(key, value);
      size += Number(value !== undefined) - Number(Object.hasOwn(base, key));
    }
    this.size = size;
  }

  get(target: object, key: string | symbol): unknown {
    if (typeof key === 'symbol') return Reflect.get(target, key);
    if (this.entries.has(key)) return this.entries.get(key);
    if (!this.#splice) return this.base[key];
    if (key === 'length') return this.size;

    const [start, count, items] = this.#splice;
    const index = Number(key);
    if (!(index >= start)) return this.base[key];
    const offset = index - start;
    return offset < items.length ? items[offset] : this.base[index + count - items.length];
  }

  has(_: object, key: string): boolean {
    if (this.entries.has(key)) return this.entries.get(key) !== undefined;
    const isIndex = isArray(this.base) && Number(key) >= 0;
    return isIndex ? Number(key) < this.size : Object.hasOwn(this.base, key);
  }

  /** The order of keys does not matter to a fingerprint. */
  ownKeys(target: object): string[] {
    if (isArray(this.base)) return [...Array(this.size).keys(), 'length'].map(String);
    const keys = new Set([...peekKeys(this.base), ...this.entries.keys()]);
    return [...keys].filter((key) => this.has(target, key));
  }

  getOwnPropertyDescriptor(target: object, key: string): PropertyDescriptor | undefined {
    if (!this.has(target, key)) return undefined;
    const isItem = key !== 'length' || !isArray(this.base);
    const value = this.get(target, key);
    return { value, writable: true, enumerable: isItem, configurable: isItem };
  }

  /** How many items at each end of an array the patch leaves alone. */
  findSharedEnds(): { prefix: number; suffix: number } {
    const splice = this.#splice;
    let prefix = splice ? splice[0] : this.size;
    let end = splice ? splice[0] + splice[2].length : 0;
    for (const key of this.entries.keys()) {
      prefix = Math.min(prefix, Number(key));
      end = Math.max(end, Number(key) + 1);
    }
    return { prefix, suffix: this.size - end };
  }
}

const REVISIONS = new WeakMap<object, Revision>();
