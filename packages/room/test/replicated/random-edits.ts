// Seeded values and actions, which do the same to a draft as to a plain object.
import { seededRandom } from '../../src/replicated/value/random.ts';

// biome-ignore lint/suspicious/noExplicitAny: the shapes are random.
type Any = any;

const KEYS = ['a', 'b', 'c', '0', '7', 'id', 'splice', 'length'];
const PRIMITIVES = [0, 1, 2, null, '', 'é', true, 'a-long-unique-id', 'another-unique-id'];
const isContainer = (value: unknown) => typeof value === 'object' && value !== null;

export class RandomEdits {
  /** What the actions have read. */
  readonly seen: unknown[] = [];
  readonly #random: () => number;

  constructor(seed: string) {
    this.#random = seededRandom(seed);
  }

  below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  value(depth: number): Any {
    const kind = this.below(100);
    if (depth === 0 || kind < 30) return this.#pick(PRIMITIVES);
    if (kind < 65) return Array.from({ length: this.below(5) }, () => this.value(depth - 1));

    const entry = () => [this.#pick(KEYS), this.value(depth - 1)];
    const filler = Array.from({ length: kind < 67 ? 127 : 0 }, (_, at) => [`wide${at}`, at % 2]);
    return Object.fromEntries([...Array.from({ length: this.below(4) }, entry), ...filler]);
  }

  readonly act = (root: Any): void => {
    for (let count = this.below(3); count >= 0; count -= 1) {
      const target = this.#walk(root);
      if (Array.isArray(target)) this.#editArray(target, root);
      else this.#editObject(target, root);
    }
    if (this.below(20) === 0) throw new Error('refused');
  };

  #editArray(list: Any[], root: Any): void {
    const at = this.below(list.length);
    this.#pick([
      () => list.push(this.#input()),
      () => list.unshift(this.#input()),
      () => this.seen.push(JSON.stringify(list.pop())),
      () => this.seen.push(JSON.stringify(list.shift())),
      () => list.splice(at, this.below(2), this.#input()),
      () => list.splice(this.below(list.length), 0, ...list.splice(at, 1)),
      () => list.splice(at, 1).map((item) => this.#put(root, this.#touch(item))),
      () => list.reverse(),
      () => list.fill(null),
      () => Object.assign(list, { [at]: this.#input() }),
      () => Object.assign(list, { length: at }),
      () => Reflect.set(list, list.length + 1, 1) && Reflect.set(list, list.length - 2, 2),
      () => this.seen.push(list.indexOf(list[at]), Object.keys(list).join()),
    ])();
  }

  #editObject(object: Any, root: Any): void {
    const key = this.#pick(KEYS);
    const old = object[key];
    const set = (value: unknown) => Reflect.set(object, key, value);
    this.#pick([
      () => set(this.#input()),
      () => set(this.#input()),
      () => delete object[key],
      () => delete object[key] && set(this.#touch(old)),
      () => delete object[key] && this.#put(root, { a: this.#touch(old) }),
      () => set(1) && set(old),
      () => Array.isArray(old) && set(old.filter(() => this.below(4))),
      () => isContainer(old) && set(Array.isArray(old) ? [...old, 1] : { ...old, b: 3 }),
      () => this.seen.push(key in object, Object.keys(object).join()),
    ])();
  }

  #put(root: Any, value: unknown): void {
    const target = this.#walk(root);
    if (Array.isArray(target)) target.push(value);
    else target.c = value;
  }

  #touch(value: Any): unknown {
    if (Array.isArray(value)) value.push(9);
    else if (isContainer(value)) value[this.#pick(KEYS)] = 9;
    return value;
  }

  #input(): unknown {
    return this.below(20) === 0 ? this.#pick([Number.NaN, undefined, -0]) : this.value(2);
  }

  #walk(root: Any): Any {
    let container = root;
    for (let depth = this.below(5); depth > 0; depth -= 1) {
      container = this.#pick(Object.values(container).filter(isContainer)) ?? container;
    }
    return container;
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)] as T;
  }
}
