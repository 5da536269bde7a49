/** Says which part of a value `structuredClone()` rejected and what to do. Browsers do not. */
export function explainCloneFailure(value: unknown, path: string): string {
  const root = { value, path };
  try {
    const leaf = findUncloneableLeaf(root);
    if (leaf) {
      const key = shorten(leaf.path.slice(leaf.path.lastIndexOf('.') + 1));
      return `${shorten(leaf.path)} cannot be sent: it is ${describe(leaf.value)}. Remove "${key}", or replace it with plain data.`;
    }
    return `${shorten(findProxy(root).path)} cannot be sent: it is or contains a Proxy, such as reactive state. Pass a plain copy, for example from toRaw() in Vue or $state.snapshot() in Svelte.`;
  } catch {
    return `${path} cannot be sent: it is nested too deeply, or reading it throws. Pass plain data.`;
  }
}

interface Part {
  readonly value: unknown;
  readonly path: string;
}

/** A breadth-first search that visits each object once, so cycles cost nothing. */
function findUncloneableLeaf(root: Part): Part | undefined {
  const seen = new Set([root.value]);
  const queue = [root];
  for (const part of queue) {
    const children = childrenOf(part);
    if (!children && !isCloneable(part.value)) return part;

    for (const child of children ?? []) {
      if (!seen.has(child.value)) queue.push(child);
      seen.add(child.value);
    }
  }
  return undefined;
}

/**
 * A proxy cannot be detected directly. It shows as a container that fails although its children
 * clone.
 */
function findProxy(root: Part): Part {
  const seen = new Set([root.value]);
  const queue = [root];
  for (const part of queue) {
    let hasFailingChild = false;
    for (const child of childrenOf(part) ?? []) {
      if (!seen.has(child.value) && isCloneable(child.value)) continue;
      hasFailingChild = true;
      if (seen.size >= PROXY_SEARCH_STEPS) break;
      if (!seen.has(child.value)) queue.push(child);
      seen.add(child.value);
    }

    if (!hasFailingChild) return part;
  }
  return root;
}

/** The non-primitive children of a container, or `undefined` for any other value. */
function childrenOf({ value, path }: Part): Part[] | undefined {
  const tag = tagOf(value);
  if (!['Object', 'Array', 'Map', 'Set'].includes(tag)) return undefined;
  const container = tag === 'Map' || tag === 'Set' ? [...(value as Iterable<unknown>)] : value;
  return Object.entries(container as object)
    .filter(([, child]) => Object(child) === child || typeof child === 'symbol')
    .map(([key, child]) => ({ value: child, path: `${path}.${key}` }));
}

/** @throws any error other than the platform's refusal to clone. */
function isCloneable(value: unknown): boolean {
  try {
    structuredClone(value);
    return true;
  } catch (error) {
    if (error instanceof RangeError) throw error;
    return false;
  }
}

function describe(value: unknown): string {
  return typeof value === 'object' ? `an instance of ${tagOf(value)}` : `a ${typeof value}`;
}

function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

function shorten(path: string): string {
  return path.length > 200 ? `${path.slice(0, 100)}…${path.slice(-100)}` : path;
}

/** In a cyclic value, each step can cost a clone of the whole value. */
const PROXY_SEARCH_STEPS = 64;
