import type { FilePlace, FileSystem, OpenFile } from '../../src/store/file-system.ts';

/** The kind of sync that the disk acknowledges without performing it. */
export type Lie = 'file' | 'folder' | null;

/** Awaited before each disk operation. It never resolves if the process has crashed. */
export type Gate = (act: string) => Promise<void> | void;

interface Inode {
  bytes: Uint8Array;
  /** The length of the prefix that is durable. */
  syncedLength: number;
}

/** The directory entries that one operation set or removed. */
type Change = readonly (readonly [name: string, inode: Inode | null])[];

/**
 * Models one directory on a disk. Unsynced changes are visible to every process but may be lost in
 * a power failure: each directory change independently, and file contents by truncation.
 */
export class ModelDisk {
  readonly #lie: Lie;
  readonly #durable: Map<string, Inode>;
  #unsynced: Change[] = [];

  constructor(entries: Iterable<readonly [string, Uint8Array]> = [], lie: Lie = null) {
    this.#lie = lie;
    this.#durable = new Map(
      Array.from(entries, ([name, bytes]) => [name, { bytes, syncedLength: bytes.length }]),
    );
  }

  get names(): string[] {
    return [...this.#entries.keys()].sort();
  }

  bytes(name: string): Uint8Array | null {
    return this.#entries.get(name)?.bytes ?? null;
  }

  /** Yields each disk state that a power failure could leave at this point. */
  *afterPowerCut(): Generator<ModelDisk> {
    for (let kept = 0; kept < 2 ** this.#unsynced.length; kept += 1) {
      const changes = this.#unsynced.filter((_, index) => (kept >> index) & 1);
      for (const part of [0, 0.5, 1]) {
        const found = [...applied(this.#durable, changes)].map(
          ([name, { bytes, syncedLength }]) =>
            [name, bytes.slice(0, syncedLength + (bytes.length - syncedLength) * part)] as const,
        );
        yield new ModelDisk(found, this.#lie);
      }
    }
  }

  /** Returns one process's view of the file `name`. */
  place(name: string, gate: Gate = () => undefined): FilePlace {
    return { files: this.#files(gate), folder: FOLDER, name, hasFolderSync: true };
  }

  get #entries(): Map<string, Inode> {
    return applied(this.#durable, this.#unsynced);
  }

  #files(gate: Gate): FileSystem {
    return {
      open: async (path, flags) => {
        await gate(`open ${flags} ${path}`);
        return path === FOLDER ? this.#folder(gate) : this.#file(nameOf(path), flags, gate);
      },
      readdir: async () => {
        await gate('readdir');
        return this.names;
      },
      rename: async (from, to) => {
        await gate(`rename ${from} ${to}`);
        const inode = this.#existing(nameOf(from));
        this.#unsynced.push([
          [nameOf(from), null],
          [nameOf(to), inode],
        ]);
      },
      unlink: async (path) => {
        await gate(`unlink ${path}`);
        this.#existing(nameOf(path));
        this.#unsynced.push([[nameOf(path), null]]);
      },
    };
  }

  #file(name: string, flags: string, gate: Gate): OpenFile {
    if (flags.startsWith('w')) {
      if (flags === 'wx' && this.#entries.has(name))
        throw Object.assign(new Error('exists'), { code: 'EEXIST' });
      this.#unsynced.push([[name, { bytes: new Uint8Array(0), syncedLength: 0 }]]);
    }
    const inode = this.#existing(name);
    return {
      read: async (into, offset, length, position) => {
        const part = inode.bytes.subarray(position, position + length);
        into.set(part, offset);
        return { bytesRead: part.length };
      },
      writeFile: async (bytes) => {
        await gate('write');
        inode.bytes = new Uint8Array(Buffer.concat([inode.bytes, bytes]));
      },
      stat: async () => ({ size: inode.bytes.length }),
      truncate: async (length) => {
        await gate('truncate');
        inode.bytes = inode.bytes.slice(0, length);
        inode.syncedLength = Math.min(inode.syncedLength, length);
      },
      sync: async () => {
        await gate('sync file');
        if (this.#lie !== 'file') inode.syncedLength = inode.bytes.length;
      },
      close: async () => undefined,
    };
  }

  #folder(gate: Gate): OpenFile {
    const isNoFile = (): never => {
      throw new Error('a folder');
    };
    return {
      read: isNoFile,
      writeFile: isNoFile,
      stat: isNoFile,
      truncate: isNoFile,
      sync: async () => {
        await gate('sync folder');
        if (this.#lie === 'folder') return;
        const entries = this.#entries;
        this.#durable.clear();
        for (const [name, inode] of entries) this.#durable.set(name, inode);
        this.#unsynced = [];
      },
      close: async () => undefined,
    };
  }

  #existing(name: string): Inode {
    const inode = this.#entries.get(name);
    if (!inode) throw Object.assign(new Error(`no ${name}`), { code: 'ENOENT' });
    return inode;
  }
}

function applied(entries: Map<string, Inode>, changes: readonly Change[]): Map<string, Inode> {
  const result = new Map(entries);
  for (const [name, inode] of changes.flat()) {
    if (inode) result.set(name, inode);
    else result.delete(name);
  }
  return result;
}

function nameOf(path: string): string {
  return path.slice(FOLDER.length + 1);
}

const FOLDER = '/folder';
