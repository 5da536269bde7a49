import { bytesToHex, randomBytes } from '@noble/hashes/utils.js';
import { DoyenError } from '../base/error.ts';
import type { Journal } from '../base/journal.ts';
import { Backoff } from '../platform/backoff.ts';
import { withJournals } from './checked-journal.ts';
import { FileJournal } from './file-journal.ts';
import {
  type FilePlace,
  isMissing,
  type OpenFile,
  placeOf,
  readBytes,
  syncFolder,
} from './file-system.ts';
import { type Medium, storeOn } from './medium.ts';
import { isSameRecord, MAX_RECORD_BYTES } from './record.ts';
import type { Store } from './store.ts';

/**
 * Creates a store that keeps one record in one file, for Node and compatible runtimes. The key is
 * ignored, so give each node its own file.
 *
 * Writes go through temporary files named `<file>.<random>.tmp`, and the next write removes any
 * leftovers. A symbolic link at `path` is replaced by a regular file.
 *
 * Each `replicated()` state has a checksummed journal named `<file>.<hash>.journal`, which only one
 * process may use at a time. A last entry that a crash left incomplete is dropped. Any other damage
 * is reported as `storage-corrupt`, and the file is left untouched. If it holds a room's saved
 * copies, it is renamed to `<file>.<hash>.journal.damaged` once there is new work to save.
 *
 * @param path - A file in an existing directory on a local disk. A relative path is resolved
 * immediately.
 * @returns The store. Without a file system, its methods reject with DoyenError `unsupported`.
 * @throws TypeError or RangeError if `path` is not a nonempty string.
 * @example
 * const store = fileStore('/var/lib/app/voter');
 */
export function fileStore(path: string): Required<Store> {
  if (typeof path !== 'string') throw new TypeError(`path must be a string, got ${typeof path}`);
  if (path === '') throw new RangeError('path must name a file, got an empty string');
  const place = placeOf(path);
  if (!place) return withJournals(storeOn(NO_FILES), () => NO_JOURNAL);
  return withJournals(storeOn(new FileMedium(place)), (key) => new FileJournal(place, key));
}

/**
 * Implements compare-and-swap on a file. A write syncs a temporary file and renames it over the
 * target, so the target always holds one complete record.
 *
 * Another process could write between the comparison and the rename. A lock file would not help,
 * because a crashed holder is indistinguishable from a paused one. Instead, each writer creates its
 * temporary file, deletes everyone else's, compares, and renames. If its own file was deleted, it
 * retries. This also cleans up after crashed writers.
 *
 * Of two writers that expect the same record, only one can succeed, however long either is paused.
 * Suppose A renames first and B second. B compared before A's rename, and ran its deletions before
 * that. A's file survived, so A created it later. But then A deleted B's file, and B's rename
 * fails.
 *
 * @internal
 */
export class FileMedium implements Medium {
  readonly #place: FilePlace;
  readonly #pause: (ms: number) => Promise<void>;

  constructor(place: FilePlace, pause = sleep) {
    this.#place = place;
    this.#pause = pause;
  }

  /**
   * Reading also syncs the directory. A crash between rename and sync leaves a record that a power
   * failure could still undo, and the caller must not rely on it. Rejects if the directory is
   * missing.
   */
  async read(): Promise<Uint8Array | null> {
    const bytes = await this.#bytes();
    await syncFolder(this.#place);
    return bytes;
  }

  async replace(_key: string, next: Uint8Array, previous: Uint8Array | null): Promise<boolean> {
    // Without jitter, competing writers could livelock.
    const backoff = new Backoff({ baseMs: 2, maxMs: MAX_PAUSE_MS });
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
      const outcome = await this.#attempt(next, previous);
      if (outcome !== 'contended') return outcome === 'replaced';
      await this.#pause(backoff.nextDelayMs());
    }
    throw new Error(`gave up after ${MAX_ATTEMPTS} attempts because of concurrent writers`);
  }

  async #attempt(next: Uint8Array, previous: Uint8Array | null): Promise<Outcome> {
    const tempName = `${this.#place.name}.${bytesToHex(randomBytes(8))}${TEMP_SUFFIX}`;
    let outcome: Outcome = 'contended';
    try {
      await this.#create(tempName, next);
      await this.#removeOthers(tempName);
      outcome = await this.#exchange(tempName, previous);
      return outcome;
    } finally {
      // The next write removes a file that cannot be removed now.
      if (outcome !== 'replaced') await this.#remove(tempName).catch(() => undefined);
    }
  }

  async #create(tempName: string, bytes: Uint8Array): Promise<void> {
    const file = await this.#place.files.open(this.#path(tempName), 'wx');
    try {
      await file.writeFile(bytes);
      await file.sync();
    } finally {
      await file.close();
    }
  }

  /** Prevents any write already in progress from completing its rename. */
  async #removeOthers(tempName: string): Promise<void> {
    const { files, folder, name } = this.#place;
    for (const entry of await files.readdir(folder)) {
      if (entry !== tempName && isTempFile(entry, name)) await this.#remove(entry);
    }
  }

  async #exchange(tempName: string, previous: Uint8Array | null): Promise<Outcome> {
    if (!isSameRecord(await this.#bytes(), previous)) return 'refused';
    try {
      await this.#place.files.rename(this.#path(tempName), this.#path(this.#place.name));
    } catch (error) {
      if (isMissing(error)) return 'contended';
      throw error;
    }
    await syncFolder(this.#place);
    return 'replaced';
  }

  async #remove(name: string): Promise<void> {
    try {
      await this.#place.files.unlink(this.#path(name));
    } catch (error) {
      if (!isMissing(error)) throw error;
    }
  }

  async #bytes(): Promise<Uint8Array | null> {
    try {
      const file = await this.#place.files.open(this.#path(this.#place.name), 'r');
      return await contentOf(file).finally(() => file.close());
    } catch (error) {
      if (isMissing(error)) return null;
      throw error;
    }
  }

  #path(name: string): string {
    return `${this.#place.folder}/${name}`;
  }
}

/** `contended` means that another writer interfered. Nothing changed, so it is safe to retry. */
type Outcome = 'replaced' | 'refused' | 'contended';

/** Reads at most one byte beyond the record limit, which is enough to detect an oversized file. */
function contentOf(file: OpenFile): Promise<Uint8Array> {
  return readBytes(file, { offset: 0, length: MAX_RECORD_BYTES + 1 });
}

/** Writers of every release must recognize each other's files, or two of them could succeed. */
function isTempFile(entry: string, name: string): boolean {
  if (!entry.startsWith(`${name}.`) || !entry.endsWith(TEMP_SUFFIX)) return false;
  return /^[0-9a-f]{16}$/.test(entry.slice(name.length + 1, -TEMP_SUFFIX.length));
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

async function noFiles(): Promise<never> {
  throw new DoyenError(
    'unsupported',
    'fileStore() requires node:fs and node:path. In a browser, use indexedDbStore().',
  );
}

const NO_FILES: Medium = { read: noFiles, replace: noFiles };
const NO_JOURNAL: Journal = {
  read: noFiles,
  append: noFiles,
  compact: noFiles,
  delete: noFiles,
  close: () => undefined,
};
const TEMP_SUFFIX = '.tmp';
/** Ample for a handful of concurrent writers. All attempts together take about a second. */
const MAX_ATTEMPTS = 16;
/** Enough for about a dozen other writes to finish. */
const MAX_PAUSE_MS = 128;
