import files, { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileStore } from '@doyen/core/store';
import { storeContract } from '@doyen/core/testing';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';

describe('fileStore()', () => {
  let folder: string;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'doyen-store-'));
  });
  afterEach(() => rm(folder, { recursive: true }));

  storeContract({
    suite: { describe, it: (title, body, timeoutMs) => it(`Q1: ${title}`, body, timeoutMs) },
    setup: () => ({ open: () => fileStore(join(folder, 'record')) }),
    capabilities: { hasKeys: false },
  });

  it('Q1: the file contains exactly the record, and no temporary files remain', async () => {
    const store = fileStore(join(folder, 'record'));
    await store.write('k', Uint8Array.of(1, 2), null);
    const refused = store.write('k', Uint8Array.of(3), null);
    await expect(refused).rejects.toMatchObject({ code: 'storage-conflict' });
    expect(new Uint8Array(await readFile(join(folder, 'record')))).toEqual(Uint8Array.of(1, 2));
    expect(await readdir(folder)).toEqual(['record']);
  });

  it('Q1: a file holds one record regardless of the key', async () => {
    const store = fileStore(join(folder, 'record'));
    await store.write('a', Uint8Array.of(1), null);
    expect(await store.read('b')).toEqual(Uint8Array.of(1));
  });

  it('Q1: crash leftovers are ignored and removed by the next write', async () => {
    const store = fileStore(join(folder, 'record'));
    await writeFile(join(folder, 'record.0123456789abcdef.tmp'), 'torn');
    expect(await store.read('k')).toBeNull();
    await store.write('k', Uint8Array.of(1), null);
    expect(await readdir(folder)).toEqual(['record']);
  });

  it('Q1: unrelated files are preserved, even with similar names', async () => {
    const others = [
      'other.0123456789abcdef.tmp',
      'record.0123456789abcdef',
      'record.0123456789abcdef.tmp2',
      'record.backup.tmp',
      'record2.0123456789abcdef.tmp',
      'record.2.0123456789abcdef.tmp',
      'recordX0123456789abcdef.tmp',
    ];
    for (const name of others) await writeFile(join(folder, name), 'mine');
    await fileStore(join(folder, 'record')).write('k', Uint8Array.of(1), null);
    expect(await readdir(folder)).toEqual([...others, 'record'].sort());
  });

  it('Q1: an empty or oversized file is reported as corrupt and preserved', async () => {
    for (const length of [0, 64 * 1024 + 1, 1024 * 1024]) {
      await writeFile(join(folder, 'record'), new Uint8Array(length));
      const store = fileStore(join(folder, 'record'));
      await expect(store.read('k')).rejects.toMatchObject({ code: 'storage-corrupt' });
      for (const previous of [null, Uint8Array.of(1)]) {
        const refused = store.write('k', Uint8Array.of(1), previous);
        await expect(refused).rejects.toMatchObject({ code: 'storage-conflict' });
      }
      expect(await readFile(join(folder, 'record'))).toHaveLength(length);
    }
  });

  it('Q1: a missing directory is an error, not an empty store', async () => {
    const store = fileStore(join(folder, 'unmounted', 'record'));
    await expect(store.read('k')).rejects.toMatchObject({
      code: 'storage-failed',
      cause: { code: 'ENOENT' },
    });
    const failed = store.write('k', Uint8Array.of(1), null);
    await expect(failed).rejects.toMatchObject({ code: 'storage-failed' });
    await mkdir(join(folder, 'unmounted'));
    expect(await store.read('k')).toBeNull();
    await store.write('k', Uint8Array.of(1), null);
  });

  it("Q1: a directory at the file's path causes an error and is preserved", async () => {
    await mkdir(join(folder, 'record'));
    const store = fileStore(join(folder, 'record'));
    await expect(store.read('k')).rejects.toMatchObject({ code: 'storage-failed' });
    const failed = store.write('k', Uint8Array.of(1), null);
    await expect(failed).rejects.toMatchObject({ code: 'storage-failed' });
    expect(await readdir(folder)).toEqual(['record']);
  });

  it('Q1: two paths to the same directory share one record', async () => {
    await mkdir(join(folder, 'real'));
    // On Windows, any other type of link needs administrator rights. Other systems ignore the type.
    await symlink(join(folder, 'real'), join(folder, 'link'), 'junction');
    await fileStore(join(folder, 'real', 'record')).write('k', Uint8Array.of(1), null);
    const other = fileStore(join(folder, 'link', 'record'));
    expect(await other.read('k')).toEqual(Uint8Array.of(1));
    await other.write('k', Uint8Array.of(2), Uint8Array.of(1));
  });

  it('Q1: a relative path is resolved when the store is created', async () => {
    const before = process.cwd();
    try {
      process.chdir(folder);
      const store = fileStore('record');
      process.chdir(before);
      await store.write('k', Uint8Array.of(1), null);
    } finally {
      process.chdir(before);
    }
    expect(await readdir(folder)).toEqual(['record']);
  });

  it('Q1: on Windows, a write waits for a reader to close the file, but not forever', async () => {
    onTestFinished(() => void vi.restoreAllMocks());
    const inUse = Object.assign(new Error('operation not permitted'), { code: 'EPERM' });
    vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
    const rename = vi.spyOn(files, 'rename').mockRejectedValueOnce(inUse);
    const store = fileStore(join(folder, 'record'));
    await store.write('k', Uint8Array.of(1), null);

    rename.mockRejectedValue(inUse);
    const failed = store.write('k', Uint8Array.of(2), Uint8Array.of(1));
    await expect(failed).rejects.toMatchObject({ code: 'storage-failed', cause: inUse });
    expect(await store.read('k')).toEqual(Uint8Array.of(1));
  });

  it('Q1: a path must name a file', () => {
    expect(() => fileStore('')).toThrow(RangeError);
    expect(() => fileStore(undefined as unknown as string)).toThrow(TypeError);
  });

  it('Q1: fails on first use without a file system', async () => {
    const { process } = globalThis;
    const platforms = [undefined, {}, { getBuiltinModule: () => undefined }];
    for (const shim of platforms) {
      Object.defineProperty(globalThis, 'process', { value: shim, configurable: true });
      try {
        const store = fileStore('record');
        const results = await Promise.allSettled([
          store.read('k'),
          store.write('k', Uint8Array.of(1), null),
        ]);
        for (const result of results) {
          expect(result).toMatchObject({ status: 'rejected', reason: { code: 'unsupported' } });
        }
      } finally {
        Object.defineProperty(globalThis, 'process', { value: process, configurable: true });
      }
    }
  });
});
