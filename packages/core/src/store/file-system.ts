/** The part of `node:fs/promises` that a file store uses. */
export interface FileSystem {
  open(path: string, flags: 'r' | 'r+' | 'a' | 'w' | 'wx'): Promise<OpenFile>;
  readdir(path: string): Promise<string[]>;
  rename(from: string, to: string): Promise<void>;
  unlink(path: string): Promise<void>;
}

/** The part of a `FileHandle` that a file store uses. */
export interface OpenFile {
  read(
    into: Uint8Array,
    offset: number,
    length: number,
    position: number,
  ): Promise<{ readonly bytesRead: number }>;
  writeFile(bytes: Uint8Array): Promise<void>;
  stat(): Promise<{ readonly size: number }>;
  truncate(length: number): Promise<void>;
  sync(): Promise<void>;
  close(): Promise<void>;
}

export interface FilePlace {
  readonly files: FileSystem;
  /** The directory's absolute path. */
  readonly folder: string;
  readonly name: string;
  /** False on Windows, which cannot sync a directory. */
  readonly hasFolderSync: boolean;
}

/**
 * Resolves `path`, or returns `null` if the runtime has no file system. Node's modules are loaded
 * at run time to hide them from browser bundlers.
 */
export function placeOf(path: string): FilePlace | null {
  const { process } = globalThis as { readonly process?: NodeProcess };
  const files = process?.getBuiltinModule?.('node:fs/promises') as FileSystem | undefined;
  const paths = process?.getBuiltinModule?.('node:path') as NodePath | undefined;
  if (!process || !files || !paths) return null;

  const absolute = paths.resolve(path);
  const isWindows = process.platform === 'win32';
  return {
    files: isWindows ? withRenameRetries(files) : files,
    folder: paths.dirname(absolute),
    name: paths.basename(absolute),
    hasFolderSync: !isWindows,
  };
}

export async function withFile<T>(
  opening: Promise<OpenFile>,
  use: (file: OpenFile) => Promise<T>,
): Promise<T> {
  const file = await opening;
  return use(file).finally(() => file.close());
}

/** Reads `length` bytes, or fewer if the file ends first. */
export async function readBytes(
  file: OpenFile,
  { offset, length }: { offset: number; length: number },
): Promise<Uint8Array<ArrayBuffer>> {
  const bytes = new Uint8Array(length);
  let filled = 0;
  while (filled < length) {
    const { bytesRead } = await file.read(bytes, filled, length - filled, offset + filled);
    if (bytesRead === 0) break;
    filled += bytesRead;
  }
  return bytes.subarray(0, filled);
}

/** Makes renames durable. Rejects if the directory is missing. */
export function syncFolder({ files, folder, hasFolderSync }: FilePlace): Promise<void> {
  return withFile(files.open(folder, 'r'), async (directory) => {
    if (hasFolderSync) await directory.sync();
  });
}

export function isMissing(error: unknown): boolean {
  return (error as { readonly code?: unknown } | null)?.code === 'ENOENT';
}

/**
 * Windows refuses to replace a file that is open, so a reader or a virus scanner would fail a
 * write. A refused rename changes nothing, which makes a retry equivalent to a writer that was
 * paused.
 */
function withRenameRetries(files: FileSystem): FileSystem {
  async function rename(from: string, to: string): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        await files.rename(from, to);
        return;
      } catch (error) {
        const isInUse = ['EPERM', 'EACCES', 'EBUSY'].includes(Object(error).code);
        if (!isInUse || attempt === MAX_RENAME_ATTEMPTS) throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, RENAME_RETRY_MS));
    }
  }

  return { ...files, rename };
}

const MAX_RENAME_ATTEMPTS = 100;
const RENAME_RETRY_MS = 10;

interface NodeProcess {
  readonly platform?: string;
  getBuiltinModule?(name: string): unknown;
}

interface NodePath {
  resolve(path: string): string;
  dirname(path: string): string;
  basename(path: string): string;
}
