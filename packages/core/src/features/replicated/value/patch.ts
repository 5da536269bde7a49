import { isArray, isObject, type Json, mapProperties } from './json.ts';

export type Path = readonly (string | number)[];

/** Unlike JSON Patch (RFC 6902) and immer's patches, this format can splice an array. */
export type Operation =
  | readonly [type: 'set', path: Path, value: Json]
  | readonly [type: 'delete', path: Path]
  | readonly [type: 'splice', path: Path, start: number, count: number, items: readonly Json[]];

export type Patch = readonly Operation[];

type Container = Record<string | number, Json>;

/**
 * Returns a patched value that shares its unchanged parts with `value`, which is not modified.
 *
 * @throws TypeError if a path does not exist, or a range is out of bounds.
 */
export function applyPatch(value: Json, patch: Patch): Json {
  const root: Container & { value: Json } = { value };
  const copies = new Set<Json>();
  const enter = (parent: Container, key: string | number): Container => {
    const child = Object.hasOwn(parent, checkKey(parent, key)) ? parent[key] : null;
    if (!isArray(child) && !isObject(child)) throw invalidPath(key);
    if (copies.has(child)) return child as Container;
    const copy = isArray(child) ? [...child] : mapProperties(child, (item) => item);
    copies.add(copy);
    parent[key] = copy;
    return copy as Container;
  };
  for (const operation of patch) {
    const path = ['value', ...operation[1]];
    const key = path.pop() as string | number;
    const parent = path.reduce<Container>(enter, root);
    checkKey(parent, key);
    if (operation[0] === 'set') parent[key] = operation[2];
    else if (operation[0] === 'splice') splice(enter(parent, key), operation);
    else if (parent === root || Array.isArray(parent)) throw invalidPath(key);
    else delete parent[key];
  }
  for (const copy of copies) Object.freeze(copy);
  return root.value;
}

function splice(list: unknown, [, , start, count, items]: Operation & { 0: 'splice' }): void {
  if (!Array.isArray(list) || !isIndex(start, list.length) || !isIndex(count, list.length - start))
    throw new TypeError(`cannot splice ${count} items at ${start}`);
  list.splice(start, count);
  for (let at = 0; at < items.length; at += SPREAD_CHUNK)
    list.splice(start + at, 0, ...items.slice(at, at + SPREAD_CHUNK));
}

/** Rules out prototype pollution, sparse arrays and writes to `length`. */
function checkKey(parent: unknown, key: string | number): string | number {
  const isValid = Array.isArray(parent)
    ? isIndex(key, parent.length - 1)
    : typeof key === 'string' && key !== '__proto__';
  if (!isValid) throw invalidPath(key);
  return key;
}

function isIndex(value: string | number, max: number): boolean {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max;
}

function invalidPath(key: string | number): TypeError {
  return new TypeError(`invalid patch path at "${String(key).slice(0, 64)}"`);
}

/** Spreading more arguments than this risks a stack overflow. */
const SPREAD_CHUNK = 10_000;
