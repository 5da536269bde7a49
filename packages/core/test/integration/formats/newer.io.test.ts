// What a later release might store, as this one finds it after a rollback.
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { filesIn, NEWER } from '../../../../../test-support/formats/newer.ts';
import { storeFence } from '../../../src/fence/index.ts';
import { join, MemoryNetwork, memory, quorum } from '../../../src/index.ts';
import {
  type DurableObjectStorage,
  durableObjectStore,
  fileStore,
} from '../../../src/store/index.ts';
import { encodeLine } from '../../../src/store/journal-lines.ts';

function createFile() {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-newer-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return { folder, file: path.join(folder, 'a') };
}

function voterRecord(body: number[]): Buffer {
  const checksum = Buffer.alloc(4);
  checksum.writeUInt32LE(crc32(Buffer.from(body)));
  return Buffer.concat([Buffer.from(body), checksum]);
}

async function failureOf(file: string, hasQuorum: boolean): Promise<unknown> {
  const node = await join({
    ...{ cluster: 'c', id: 'a', store: fileStore(file) },
    transport: memory({ network: new MemoryNetwork() }),
    ...(hasQuorum && { election: quorum({ voters: ['a'] }) }),
  });
  const error = await node.leadership.lead(() => undefined).catch((reason) => reason);
  expect(node.state).toBe('failed');
  await node.leave();
  return error;
}

test.each([
  ["a device's epoch", Buffer.from('{"format":2,"epoch":7}'), false],
  ["a voter's record", voterRecord([2, 0, 0]), true],
])('E23: %s in a newer format fails the node, and is kept', async (_, bytes, hasQuorum) => {
  const { file } = createFile();
  writeFileSync(file, bytes);
  expect(await failureOf(file, hasQuorum)).toMatchObject(NEWER);
  expect(readFileSync(file)).toEqual(bytes);
});

test("E23: damage to a voter's version byte does not pass for a newer format", async () => {
  const { file } = createFile();
  writeFileSync(file, voterRecord([1, 0, 0]).fill(3, 0, 1));
  expect(await failureOf(file, true)).toMatchObject({ code: 'storage-corrupt' });
});

test("E23: a fence refuses and keeps a newer mark, and reads one that says it's format 1", async () => {
  const { file } = createFile();
  const token = { cluster: 'c', epoch: 7, holder: 'a' };
  const fence = storeFence({ store: fileStore(file) });
  const mark = JSON.stringify({ ...token, format: 2 });
  writeFileSync(file, mark);
  await expect(fence.open({ ...token, epoch: 8 })).rejects.toMatchObject(NEWER);
  await expect(fence.highestEpoch()).rejects.toMatchObject(NEWER);
  expect(readFileSync(file, 'utf8')).toBe(mark);

  writeFileSync(file, JSON.stringify({ ...token, format: 1 }));
  expect(await fence.highestEpoch()).toBe(7);
});

test('E23: a newer journal file is neither read, extended nor compacted', async () => {
  const { folder, file } = createFile();
  const journal = fileStore(file).journal('key');
  await journal.append('entry');
  const [name = ''] = readdirSync(folder);
  writeFileSync(path.join(folder, name), await encodeLine('doyen-journal/2 anything'));
  const before = filesIn(folder);

  await expect(journal.read()).rejects.toMatchObject(NEWER);
  await expect(journal.append('more')).rejects.toMatchObject(NEWER);
  await expect(journal.compact('all')).rejects.toMatchObject(NEWER);
  expect(filesIn(folder)).toEqual(before);
});

test("E23: a Durable Object's newer record and journal are refused and kept", async () => {
  const entries: [string, unknown][] = [
    ['doyen:key', { format: 2 }],
    ['doyen-journal:key:head', { format: 2, first: 1, last: 1 }],
  ];
  const values = new Map(entries);
  const storage: DurableObjectStorage = {
    get: async (key) => values.get(key),
    put: async (key, value) => void values.set(key, value),
    delete: async (key) => values.delete(key),
    transaction: (work) => work(storage),
    sync: async () => undefined,
  };

  const store = durableObjectStore(storage);
  await expect(store.read('key')).rejects.toMatchObject(NEWER);
  await expect(store.journal('key').append('more')).rejects.toMatchObject(NEWER);
  expect([...values]).toEqual(entries);
});
