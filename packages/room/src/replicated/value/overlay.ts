import { type Guard, placeholderFor } from './guard.ts';
import { findChangedRange, type JsonObject, mapProperties } from './json.ts';
import { peekKeys } from './keys.ts';

type Key = string | symbol;
type Container = Record<Key, unknown>;

/**
 * The draft of one object or array. It records an action's writes instead of copying its source,
 * so a write to a wide record costs as little as one to a small object. The source is never
 * modified, which is what makes an action atomic.
 */
export class Overlay implements ProxyHandler<object> {
  /** What the action sees. */
  readonly proxy: object;
  readonly source: Container;
  readonly guard: Guard;
  /** The drafts of the children that have been read. A new one for every read would break `===`. */
  children: Record<string, Overlay> | undefined;
  /** The assigned values. New keys are in the order in which they were added. */
  writes: Map<string, unknown> | undefined;
  /** The keys of an object's source that have been deleted, even if they were then added again. */
  deletions: Set<string> | undefined;
  /**
   * What those three apply to. It is the source, until an array shrinks or its items move. Then it
   * is a copy, which can also contain drafts and assigned values.
   */
  #base: Container;
  /** `undefined` for an object. */
  #length: number | undefined;
  /** Whether the action has written to this draft, or to one below it. */
  isWritten = false;
  /** The keys of such `children`. A search reads every item, and leaves most of them alone. */
  writtenChildren: string[] | undefined;
  readonly #parent: Overlay | undefined;
  readonly #key: string;

  constructor(source: object, guard: Guard, parent?: Overlay, key = '') {
    this.#parent = parent;
    this.#key = key;
    this.source = this.#base = source as Container;
    this.guard = guard;
    this.#length = Array.isArray(source) ? source.length : undefined;
    this.proxy = new Proxy(placeholderFor(source), this);
  }

  get(_: object, key: Key): unknown {
    if (typeof key === 'symbol') return key === OVERLAY ? this : this.source[key];
    this.guard.checkKey(key);
    if (key === 'length' && this.#length !== undefined) return this.#length;
    if (this.writes?.has(key)) return this.writes.get(key);

    const value = (this.deletions?.has(key) ? NO_PROPERTIES : this.#base)[key];
    if (typeof value === 'function') {
      const method = this.#length === undefined ? undefined : MOVING_METHODS.get(value);
      return this.guard.readFunction(key, method ?? value);
    }
    if (typeof value !== 'object' || value === null) return value;
    if (!this.#has(key) || (this.isRearranged && this.#isAssigned(value))) return value;

    this.children ??= Object.create(null) as Record<string, Overlay>;
    this.children[key] ??= new Overlay(value, this.guard, this, key);
    return this.children[key].proxy;
  }

  set(_: object, key: Key, value: unknown): boolean {
    this.guard.checkWrite(value);
    if (typeof key === 'symbol') return true;
    this.guard.checkKey(key);

    if (this.#length !== undefined) {
      const index = this.guard.toIndex(key === 'length' ? value : key, this.#length);
      if (key === 'length' || index > this.#length) this.#resize(index);
      if (key === 'length') return true;
      this.#length = Math.max(this.#length, index + 1);
    }

    if (this.#holds(key, value)) return true;
    this.#markWritten();
    this.writes ??= new Map();
    this.writes.set(key, value);
    return true;
  }

  deleteProperty(target: object, key: Key): boolean {
    this.guard.checkWrite();
    if (typeof key === 'symbol' || !this.#has(key)) return true;
    if (this.#length !== undefined) return this.set(target, key, undefined);

    this.#markWritten();
    this.writes?.delete(key);
    if (!Object.hasOwn(this.source, key)) return true;
    this.deletions ??= new Set();
    this.deletions.add(key);
    return true;
  }

  has(target: object, key: Key): boolean {
    if (typeof key === 'symbol') return key in this.source;
    return this.#has(key) || key in target;
  }

  ownKeys(): Key[] {
    return Reflect.ownKeys(this.writes || this.deletions ? this.toShallowCopy() : this.#base);
  }

  getOwnPropertyDescriptor(target: object, key: Key): PropertyDescriptor | undefined {
    if (typeof key === 'symbol' || !this.#has(key)) return undefined;
    const isItem = key !== 'length' || this.#length === undefined;
    const value = this.get(target, key);
    return { value, writable: true, enumerable: isItem, configurable: isItem };
  }

  // A draft supports none of these, and without a trap they would modify the shared placeholders.

  defineProperty(): boolean {
    return false;
  }

  setPrototypeOf(): boolean {
    return false;
  }

  preventExtensions(): boolean {
    return false;
  }

  /** Runs an array's method on a copy. Through the proxy, it would draft every item that moves. */
  move(method: Method, args: readonly unknown[]): unknown {
    for (const value of args) this.guard.checkWrite(value);
    const items = this.#rearrange();
    const result = Reflect.apply(method, items, args);
    this.#length = items.length;

    const toDraft = (item: unknown) =>
      typeof item !== 'object' || item === null || this.#isAssigned(item)
        ? item
        : new Overlay(item, this.guard).proxy;
    return method === splice ? (result as unknown[]).map(toDraft) : toDraft(result);
  }

  /** Whether an array's items may no longer be at the indexes that they have in the source. */
  get isRearranged(): boolean {
    return this.#base !== this.source;
  }

  /**
   * Returns the `range` that has replaced the source's items from `start` to `oldEnd`. In an array
   * that is not rearranged, these are only the appended items.
   */
  findSplice(): { start: number; oldEnd: number; range: unknown[] } {
    const source = this.source as unknown as readonly unknown[];
    if (this.isRearranged) {
      const items = this.#applyTo(this.#base) as unknown as unknown[];
      const { start, oldEnd, newEnd } = findChangedRange(source, items);
      return { start, oldEnd, range: items.slice(start, newEnd) };
    }

    const start = source.length;
    const range = Array.from({ length: Number(this.#length) - start }, (_, at) =>
      this.writes?.get(String(start + at)),
    );
    return { start, oldEnd: start, range };
  }

  /** Returns the draft of the source's child, unless that key has been assigned or deleted. */
  childAt(key: string): Overlay | undefined {
    return this.writes?.has(key) || this.deletions?.has(key) ? undefined : this.children?.[key];
  }

  /** Returns the current contents, with a draft for each child that has one. */
  toShallowCopy(): object {
    const base = this.#base;
    const copy = Array.isArray(base)
      ? [...base]
      : mapProperties(base as JsonObject, peekKeys(base), (child) => child);
    return this.#applyTo(copy as Container);
  }

  #applyTo(copy: Container): Container {
    for (const [key, child] of Object.entries(this.children ?? {})) copy[key] = child.proxy;
    for (const key of this.deletions ?? []) delete copy[key];
    for (const [key, value] of this.writes ?? []) copy[key] = value;
    return copy;
  }

  #rearrange(): unknown[] {
    this.guard.checkWrite();
    this.#markWritten();
    this.#base = this.isRearranged
      ? this.#applyTo(this.#base)
      : (this.toShallowCopy() as Container);
    this.children = this.writes = undefined;
    return this.#base as unknown as unknown[];
  }

  #markWritten(): void {
    if (this.isWritten) return;
    this.isWritten = true;
    if (!this.#parent) return;

    this.#parent.writtenChildren ??= [];
    this.#parent.writtenChildren.push(this.#key);
    this.#parent.#markWritten();
  }

  #resize(length: number): void {
    if (length !== this.#length) this.#rearrange().length = length;
    this.#length = length;
  }

  #has(key: string): boolean {
    if (this.writes?.has(key)) return true;
    return !this.deletions?.has(key) && Object.hasOwn(this.#base, key);
  }

  /** Assigning such a value must not count as a write, or a moved item would lose its identity. */
  #holds(key: string, value: unknown): boolean {
    if (this.writes?.has(key) || !this.#has(key)) return false;
    return (this.children?.[key]?.proxy ?? this.#base[key]) === value;
  }

  /** Tells what the action has put into a rearranged array from the items of its source. */
  #isAssigned(item: object): boolean {
    return overlayOf(item) !== undefined || this.guard.isAssigned(item);
  }
}

/** Returns the overlay behind a draft, or `undefined` for any other value. */
export function overlayOf(value: unknown): Overlay | undefined {
  return (value as Container | null | undefined)?.[OVERLAY] as Overlay | undefined;
}

type Method = (...args: never[]) => unknown;

const { shift, splice, unshift } = Array.prototype;
/** What an action gets instead of the methods that move all of an array's items. */
const MOVING_METHODS = new Map<unknown, Method>(
  [shift, splice, unshift].map((method) => [
    method,
    new Proxy(method, {
      apply(_, list, args) {
        const overlay = Array.isArray(list) ? overlayOf(list) : undefined;
        return overlay ? overlay.move(method, args) : Reflect.apply(method, list, args);
      },
    }),
  ]),
);
const OVERLAY = Symbol();
const NO_PROPERTIES: Container = {};
