import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileStore } from '@doyen/core/store';
import { journalContract } from '@doyen/core/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { FileJournal } from '../../src/store/file-journal.ts';
import { type Gate, type Lie, ModelDisk } from './model-disk.ts';

const CORRUPT = { code: 'storage-corrupt' };

describe('fileStore().journal()', () => {
  let folder: string;
  const open = (key = 'k') => fileStore(join(folder, 'vote')).journal(key);
  const erase = () => rm(folder, { recursive: true }).then(() => mkdir(folder));

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'doyen-journal-'));
    return () => rm(folder, { recursive: true });
  });

  async function writeThree() {
    for (const entry of ['one', 'two', 'three']) await open().append(entry);
    const path = join(folder, ...(await readdir(folder)));
    const bytes = await readFile(path);
    return { path, bytes, lastLine: bytes.lastIndexOf('\n', -2) + 1 };
  }

  journalContract({ suite: { describe, it }, setup: () => ({ open, erase }) });

  it('R2: drops a last entry that is cut short or partly unwritten at any byte', async () => {
    const { path, bytes, lastLine } = await writeThree();
    for (let cut = lastLine + 1; cut < bytes.length; cut += 1) {
      const holes = [Buffer.from(bytes).fill(0, cut), Buffer.from(bytes).fill(0, lastLine, cut)];
      for (const torn of [bytes.subarray(0, cut), ...holes]) {
        await writeFile(path, torn);
        await open().append('4');
        expect(await open().read()).toEqual(['one', 'two', '4']);
      }
    }
  });

  it('R20: reports any other damage, and leaves the file untouched', async () => {
    const { path, bytes, lastLine } = await writeThree();
    const flipped = [...bytes.keys()].map((at) =>
      bytes.map((byte, index) => (index === at ? byte ^ 1 : byte)),
    );
    const zeroedAcrossLines = Buffer.from(bytes).fill(0, lastLine - 4);
    const withoutFirstEntry = [0, 128, 140].map((length) => bytes.subarray(0, length));
    for (const damaged of [...flipped, zeroedAcrossLines, ...withoutFirstEntry]) {
      await writeFile(path, damaged);
      await expect(open().append('4')).rejects.toMatchObject(CORRUPT);
      expect((await readFile(path)).equals(damaged)).toBe(true);
    }
  });

  it('R20: reports a file that shrinks under an open handle', async () => {
    const { path, bytes, lastLine } = await writeThree();
    const journal = open();
    await journal.read();
    await writeFile(path, bytes.subarray(0, lastLine));
    await expect(journal.append('4')).rejects.toMatchObject(CORRUPT);
  });

  it('does not mistake a missing directory for an empty journal', async () => {
    const journal = fileStore(join(folder, 'unmounted', 'vote')).journal('k');
    await expect(journal.read()).rejects.toMatchObject({ code: 'storage-failed' });
  });
});

describe('a file journal on a failing disk', () => {
  const STATES = ['', 'a', 'a,b', 'ab', 'ab,c'];
  const open = (disk: ModelDisk, gate?: Gate) => new FileJournal(disk.place('vote', gate), 'k');
  const contentOf = (disk: ModelDisk) => open(disk).read().then(String, String);

  /** Fails each disk operation in turn. After a crash, all later operations fail too. */
  async function* interruptions(kind: 'crash' | 'full', lie: Lie = null) {
    for (let failAt = 0, done = 0; done < 4; failAt += 1) {
      const disk = new ModelDisk([], lie);
      let count = -1;
      const journal = open(disk, () => {
        count += 1;
        if (count === failAt || (kind === 'crash' && count > failAt)) throw new Error('ENOSPC');
      });
      done = 0;
      try {
        for (const text of ['a', 'b', 'ab', 'c']) {
          await journal[text === 'ab' ? 'compact' : 'append'](text);
          done += 1;
        }
      } catch (error) {
        expect(error).toEqual(new Error('ENOSPC'));
      }
      yield { disk, allowed: STATES.slice(done, done + 2) };
    }
  }

  async function checkPowerCuts(lie: Lie): Promise<void> {
    for await (const { disk, allowed } of interruptions('crash', lie)) {
      for (const after of disk.afterPowerCut()) expect(allowed).toContain(await contentOf(after));
      const seen = await contentOf(disk);
      for (const after of disk.afterPowerCut()) expect(await contentOf(after)).toBe(seen);
    }
  }

  it('R2: a power failure at any point keeps what was acknowledged or read', () =>
    checkPowerCuts(null));

  it.each(['file', 'folder'] as const)('that check fails without %s syncs', async (lie) => {
    await expect(checkPowerCuts(lie)).rejects.toThrow('expected');
  });

  it('R20: a full disk loses nothing and leaves no temporary file', async () => {
    for await (const { disk, allowed } of interruptions('full')) {
      expect(disk.names.filter((name) => name.endsWith('.tmp'))).toEqual([]);
      expect(allowed).toContain(String((await open(disk).append('z')).slice(0, -1)));
    }
  });
});
