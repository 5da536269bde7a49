import { DoyenError } from '../base/error.ts';
import type { Journal } from '../base/journal.ts';
import { checkFormat } from '../base/stored-format.ts';
import {
  type FilePlace,
  isMissing,
  type OpenFile,
  readBytes,
  syncFolder,
  withFile,
} from './file-system.ts';
import { checksumOf, decodeLines, encodeLine } from './journal-lines.ts';

/** The first line of a file. */
interface Header {
  /** Tells a journal apart from a deleted predecessor. */
  readonly id: string;
  /** Counts compactions, which invalidate byte offsets. */
  readonly generation: number;
  /** The number of entries that compactions have removed. */
  readonly base: number;
}

interface Cursor {
  readonly header: Header;
  /** The number of entries before the cursor, including removed ones. */
  readonly position: number;
  readonly offset: number;
}

interface Scan {
  readonly unread: string[];
  readonly end: Cursor;
  readonly isTorn: boolean;
}

/**
 * A journal in one file, for one process at a time. The file is created and compacted by an atomic
 * rename, so only an appended line can be torn. It is reopened for every operation, which reveals a
 * deletion or another handle's compaction.
 */
export class FileJournal implements Journal {
  readonly #place: FilePlace;
  readonly #key: string;
  #path = '';
  #cursor: Cursor | undefined;

  constructor(place: FilePlace, key: string) {
    this.#place = place;
    this.#key = key;
  }

  read(): Promise<string[]> {
    return this.#afterScan(async (scan) => {
      this.#cursor = scan?.end;
      return scan?.unread ?? [];
    });
  }

  append(entry: string): Promise<string[]> {
    return this.#afterScan(async (scan) => {
      if (scan) await this.#appendLine(scan, await encodeLine(entry));
      else await this.#replace({ id: crypto.randomUUID(), generation: 0, base: 0 }, entry, []);
      return [...(scan?.unread ?? []), entry];
    });
  }

  compact(snapshot: string): Promise<void> {
    return this.#afterScan(async (scan) => {
      const base = (this.#cursor?.position ?? 0) - 1;
      if (!scan || base < scan.end.header.base) return;
      const { id, generation } = scan.end.header;
      await this.#replace({ id, generation: generation + 1, base }, snapshot, scan.unread);
    });
  }

  delete(): Promise<void> {
    return this.#exclusively(async () => {
      for (const path of [`${this.#path}.tmp`, `${this.#path}.damaged`, this.#path]) {
        await this.#place.files.unlink(path).catch(ignoreMissing);
      }
      await syncFolder(this.#place);
    });
  }

  setAside(): Promise<void> {
    return this.#exclusively(async () => {
      await this.#place.files.rename(this.#path, `${this.#path}.damaged`).catch(ignoreMissing);
      await syncFolder(this.#place);
    });
  }

  close(): void {
    // No file stays open between operations.
  }

  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    const { folder, name } = this.#place;
    return serialize(`${folder}/${name}\n${this.#key}`, async () => {
      this.#path ||= `${folder}/${name}.${await checksumOf(new TextEncoder().encode(this.#key))}.journal`;
      return work();
    });
  }

  /** Runs `work` with exclusive use of the file. The scan is `null` if there is no file yet. */
  #afterScan<T>(work: (scan: Scan | null) => Promise<T>): Promise<T> {
    const { files } = this.#place;
    return this.#exclusively(async () => {
      const scan = await withFile(files.open(this.#path, 'r+'), (file) => this.#scan(file)).catch(
        (error: unknown) => (isMissing(error) ? null : Promise.reject(error)),
      );
      if (this.#cursor && !scan) throw new Error(`${this.#path} was deleted`);

      // A writer may have crashed between its rename and its sync.
      if (!scan || scan.end.header.generation !== this.#cursor?.header.generation) {
        await syncFolder(this.#place);
      }
      return work(scan);
    });
  }

  async #scan(file: OpenFile): Promise<Scan | null> {
    const header = await this.#readHeader(file);
    const cursor = this.#cursor;
    if (cursor && cursor.header.id !== header.id) return null;

    const start =
      cursor?.header.generation === header.generation
        ? cursor
        : { position: header.base, offset: HEADER_BYTES };
    const { size } = await file.stat();
    if (size < start.offset) throw this.#corruptAt(size);

    const bytes = await readBytes(file, { offset: start.offset, length: size - start.offset });
    const { texts, length, isDamaged } = await decodeLines(bytes);
    const end = { header, position: start.position + texts.length, offset: start.offset + length };
    if (isDamaged || end.position === header.base) throw this.#corruptAt(end.offset);

    // The caller will rely on these entries, and their writer may have crashed before its sync.
    if (texts.length > 0) await file.sync();
    const unread = texts.slice(Math.max(0, (cursor?.position ?? 0) - start.position));
    return { unread, end, isTorn: end.offset < size };
  }

  async #readHeader(file: OpenFile): Promise<Header> {
    const { texts } = await decodeLines(await readBytes(file, { offset: 0, length: HEADER_BYTES }));
    const [format, id = '', generation, base] = texts[0]?.split(' ') ?? [];
    checkFormat({ format: format?.split('/')[1] }, this.#path);
    if (format !== FORMAT) throw this.#corruptAt(0);
    return { id, generation: Number(generation), base: Number(base) };
  }

  async #appendLine({ end, isTorn }: Scan, line: Uint8Array): Promise<void> {
    if (isTorn) await this.#truncate(end.offset);
    const { size } = await withFile(this.#place.files.open(this.#path, 'a'), async (file) => {
      await file.writeFile(line);
      await file.sync();
      return file.stat();
    }).catch(async (error: unknown) => {
      // After a failed sync, the cache can hold a line that will never reach the disk. If removing
      // it fails too, the first error is the more useful one.
      await this.#truncate(end.offset).catch(() => undefined);
      throw error;
    });

    if (size !== end.offset + line.length) {
      throw new Error(`another process wrote to ${this.#path}. Give each node its own file.`);
    }
    this.#cursor = { ...end, position: end.position + 1, offset: size };
  }

  #truncate(length: number): Promise<void> {
    return withFile(this.#place.files.open(this.#path, 'r+'), async (file) => {
      await file.truncate(length);
      await file.sync();
    });
  }

  /** Atomically replaces the file, and leaves the cursor after `first`. */
  async #replace(header: Header, first: string, unread: readonly string[]): Promise<void> {
    const { files } = this.#place;
    const tempPath = `${this.#path}.tmp`;
    const title = `${FORMAT} ${header.id} ${header.generation} ${header.base}`;
    const firstLine = await encodeLine(first);

    try {
      await withFile(files.open(tempPath, 'w'), async (file) => {
        await file.writeFile(await encodeLine(title.padEnd(TITLE_LENGTH)));
        await file.writeFile(firstLine);
        for (const entry of unread) await file.writeFile(await encodeLine(entry));
        await file.sync();
      });
      await files.rename(tempPath, this.#path);
    } catch (error) {
      // The next compaction overwrites a file that cannot be removed now.
      await files.unlink(tempPath).catch(() => undefined);
      throw error;
    }

    await syncFolder(this.#place);
    this.#cursor = { header, position: header.base + 1, offset: HEADER_BYTES + firstLine.length };
  }

  #corruptAt(offset: number): DoyenError {
    const message = `${this.#path} is damaged at byte ${offset}; it was left untouched.`;
    return new DoyenError('storage-corrupt', message);
  }
}

function ignoreMissing(error: unknown): void {
  if (!isMissing(error)) throw error;
}

/** Orders operations across handles, since a node can rejoin while its last write is in flight. */
async function serialize<T>(journal: string, work: () => Promise<T>): Promise<T> {
  const turn = (LAST_OPERATIONS.get(journal) ?? Promise.resolve()).then(work, work);
  LAST_OPERATIONS.set(journal, turn);
  try {
    return await turn;
  } finally {
    if (LAST_OPERATIONS.get(journal) === turn) LAST_OPERATIONS.delete(journal);
  }
}

const LAST_OPERATIONS = /* @__PURE__ */ new Map<string, Promise<unknown>>();
const FORMAT = 'doyen-journal/1';
const HEADER_BYTES = 128;
/** Pads the header so that its encoded line is `HEADER_BYTES` long. */
const TITLE_LENGTH = 99;
