import { type Json, sizeOf } from './json.ts';
import { freeze } from './memo.ts';
import { applyPatch, type Drafts, type Patch } from './patch.ts';

/** The value of a series of edits, which copies each object or array once and then modifies it. */
export class Workspace {
  root: Json;
  /** Counts the patches that have been applied. */
  version = 0;
  /** The containers that are not frozen. Each is in the value once, and its parent is one too. */
  readonly #drafts: Drafts = new Set();

  constructor(root: Json) {
    this.root = root;
  }

  apply(patch: Patch): void {
    this.root = applyPatch(this.root, patch, this.#drafts);
    this.version += 1;
  }

  /** Makes a part of the value immutable and measures it, so that it can be shared. */
  freeze<Part extends Json | undefined>(part: Part): Part {
    if (typeof part !== 'object' || part === null || !this.#drafts.delete(part)) return part;
    for (const child of Object.values(part)) this.freeze(child);
    sizeOf(freeze(part));
    return part;
  }

  /** Whatever was derived from an earlier version would silently see later edits. */
  checkVersion(version: number): void {
    if (version !== this.version) throw new Error('a later edit has replaced this value');
  }
}
