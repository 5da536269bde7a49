import { DoyenError } from '../base.ts';
import { type Change, type Path, propertyOf } from './fingerprint.ts';
import {
  type Json,
  type JsonLimits,
  type JsonObject,
  MAX_VALUE_DEPTH,
  overheadOf,
  sizeOf,
  toJson,
} from './json.ts';
import { type Overlay, overlayOf } from './overlay.ts';
import type { Changes, Patch, Splice } from './patch.ts';
import { revise } from './revision.ts';
import type { Workspace } from './workspace.ts';

/**
 * Turns what an action has written to its draft into a patch. Assigned values become frozen copies,
 * so that they can neither be modified later nor hide an invalid value behind a later edit.
 */
export class PatchWriter {
  /** How much the patch adds to the value's size, give or take `uncertainBytes`. */
  addedBytes = 0;
  /** An empty container has no last entry, whose comma its closing bracket would replace. */
  uncertainBytes = 0;
  readonly #root: Overlay;
  readonly #workspace: Workspace;
  readonly #limits: JsonLimits;
  /** Each is computed on demand, because only some edits need a fingerprint. */
  readonly #changes: (() => Change)[] = [];

  constructor(root: Overlay, workspace: Workspace, limits: JsonLimits) {
    this.#root = root;
    this.#workspace = workspace;
    this.#limits = { ...limits, unwrap: (container) => this.#unwrap(container) };
  }

  /**
   * Returns `undefined` if the draft is as it was.
   *
   * @throws as {@link toJson} does.
   */
  write(): Changes | undefined {
    try {
      return this.#writeContainer(this.#root, 0, []);
    } catch (error) {
      // Converting the whole value throws an error that has the whole path.
      const isInvalid = error instanceof DoyenError && error.code === 'invalid-value';
      if (isInvalid) toJson(this.#root.proxy, this.#limits);
      throw error;
    }
  }

  /** Valid only until the patch is applied to the workspace. */
  listChanges(): Change[] {
    return this.#changes.map((describe) => describe());
  }

  /** @param path - `undefined` inside an array, which counts as one change. */
  #writeContainer(overlay: Overlay, depth: number, path?: Path): Changes | undefined {
    return Array.isArray(overlay.source)
      ? this.#writeArray(overlay, depth, path)
      : this.#writeObject(overlay, depth, path);
  }

  #writeObject(overlay: Overlay, depth: number, path?: Path): Changes | undefined {
    const { writes, deletions } = overlay;
    const patch: Record<string, Changes[string]> = this.#writeChildren(overlay, depth, path);

    // The writes come first, because their order is that of the new keys.
    for (const key of new Set([...(writes?.keys() ?? []), ...(deletions ?? [])])) {
      const before = propertyOf(overlay.source as JsonObject, key);
      const assigned = writes?.get(key);
      const after = assigned === undefined ? undefined : this.#convert(assigned, depth + 1, before);
      const isMovedToEnd = after !== undefined && deletions?.has(key);
      if (after === before && !isMovedToEnd) continue;

      if (after === undefined) patch[key] = ['delete'];
      else patch[key] = isMovedToEnd ? ['append', after] : ['set', after];
      this.addedBytes += this.#sizeOfEntry(key, after) - this.#sizeOfEntry(key, before);
      if (before === undefined || after === undefined) this.uncertainBytes += 1;
      if (!path) continue;

      this.#changes.push(() => ({ path: [...path, key], before, after }));
      const child = overlay.children?.[key];
      if (child && child.proxy === assigned) this.#listReturned(child, [...path, key]);
    }

    return Object.keys(patch).length > 0 ? patch : undefined;
  }

  /**
   * The fingerprints in stored logs also cover the edits inside an object that was taken out and
   * put back under the same key.
   */
  #listReturned(child: Overlay, path: Path): void {
    if (Array.isArray(child.source)) return;
    const { addedBytes } = this;
    this.#writeObject(child, path.length, path);
    this.addedBytes = addedBytes;
  }

  #writeArray(overlay: Overlay, depth: number, path?: Path): Changes | undefined {
    const before = overlay.source as unknown as readonly Json[];
    const edits = overlay.isRearranged ? {} : this.#writeItems(overlay, depth);
    const splice = this.#writeSplice(overlay, depth);
    if (!splice && Object.keys(edits).length === 0) return undefined;

    const patch = splice ? { ...edits, splice: [splice] } : edits;
    if (path) this.#changes.push(() => ({ path, before, after: revise(before, patch) }));
    return patch;
  }

  /** Covers the indexes that the source has. */
  #writeItems(overlay: Overlay, depth: number): Record<string, Patch> {
    const patch = this.#writeChildren(overlay, depth);
    for (const [key, assigned] of overlay.writes ?? []) {
      const before = overlay.source[key] as Json | undefined;
      if (before === undefined) continue;

      const after = this.#convert(assigned, depth + 1, before);
      if (after === before) continue;
      patch[key] = ['set', after];
      this.addedBytes += sizeOf(after) - sizeOf(before);
    }
    return patch;
  }

  #writeSplice(overlay: Overlay, depth: number): Splice | undefined {
    const before = overlay.source as unknown as readonly Json[];
    const { start, oldEnd, range } = overlay.findSplice();
    if (start === oldEnd && range.length === 0) return undefined;

    // Measuring an item also freezes it, which lets it keep its identity if it has only moved.
    let removedBytes = 0;
    for (let at = start; at < oldEnd; at += 1) removedBytes += this.#sizeOfEntry(at, before[at]);
    const items = this.#convert(range, depth) as readonly Json[];
    if (items.length === oldEnd - start && items.every((item, at) => item === before[start + at])) {
      return undefined;
    }

    this.addedBytes += (items.length > 0 ? sizeOf(items) - 1 : 0) - removedBytes;
    this.uncertainBytes += 1;
    return [start, oldEnd - start, items];
  }

  #writeChildren(overlay: Overlay, depth: number, path?: Path): Record<string, Patch> {
    const patch: Record<string, Patch> = {};
    for (const key of overlay.writtenChildren ?? []) {
      const child = overlay.childAt(key);
      const changes = child && this.#writeContainer(child, depth + 1, path && [...path, key]);
      if (changes) patch[key] = changes;
    }
    return patch;
  }

  /** @param depth - How many containers the value is in. */
  #convert(value: unknown, depth: number, replaced?: Json): Json {
    const limits = { ...this.#limits, maxDepth: MAX_VALUE_DEPTH - depth };
    return toJson(value, limits, this.#workspace.freeze(replaced));
  }

  #sizeOfEntry(key: string | number, value: Json | undefined): number {
    return value === undefined ? 0 : overheadOf(key) + sizeOf(this.#workspace.freeze(value));
  }

  /** Replaces a draft that the action has stored somewhere with its contents. */
  #unwrap(container: object): object {
    const overlay = overlayOf(container);
    if (!overlay) return container;
    if (overlay.guard !== this.#root.guard) {
      const message = `${this.#limits.operation} stored a part of an earlier action's draft. Keep no draft in a variable outside of its action.`;
      throw new DoyenError('invalid-value', message);
    }

    // Otherwise a later edit would modify the source in place, and so change it in both places.
    const source = this.#workspace.freeze(overlay.source as JsonObject);
    return overlay.isWritten ? overlay.toShallowCopy() : source;
  }
}
