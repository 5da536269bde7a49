import { appendFile, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type DoyenNode, join, MemoryNetwork, memory, quorum } from '@doyen/core';
import { fileStore } from '@doyen/core/store';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';

const VOTERS = ['a', 'b', 'c'];

describe('replicated() with quorum() on real files', () => {
  const network = new MemoryNetwork();
  const nodes: DoyenNode[] = [];
  let faults: string[];
  let folder: string;

  beforeEach(async () => {
    faults = [];
    folder = await mkdtemp(path.join(tmpdir(), 'doyen-replicated-'));
  });

  afterEach(async () => {
    await stopAll();
    await rm(folder, { recursive: true, maxRetries: 5 });
  });

  async function start(id: string) {
    const election = quorum({ voters: VOTERS });
    const store = fileStore(path.join(folder, id));
    const node = await join({
      cluster: 'files',
      id,
      transport: memory({ network }),
      election,
      store,
    });
    nodes.push(node);
    node.addEventListener('fault', ({ code }) => {
      if (code.startsWith('storage')) faults.push(`${id} ${code}`);
    });
    return replicated(node, 'list', [] as string[], {
      actions: { add: (list, item: string) => list.push(item) },
    });
  }

  const startAll = () => Promise.all([start('a'), start('b'), start('c')]);

  async function stopAll(): Promise<void> {
    await Promise.all(nodes.splice(0).map((node) => node.leave()));
    // A read waits for the writes that are still in flight.
    await Promise.allSettled(
      VOTERS.map((id) => fileStore(path.join(folder, id)).journal(`files\n${id}\nlist`).read()),
    );
  }

  async function journalOf(id: string): Promise<string> {
    const names = await readdir(folder);
    return path.join(
      folder,
      `${names.find((name) => name.startsWith(id) && name.endsWith('.journal'))}`,
    );
  }

  it('R2: survives a restart of all nodes, with compacted and torn journals', async () => {
    const items = Array.from({ length: 30 }, (_, index) => `${index}`.padEnd(5000));
    const [before] = await startAll();
    for (const item of items) await before.actions.add(item);
    await stopAll();
    expect(await readFile(await journalOf('a'), 'utf8')).toContain('checkpoint');
    for (const id of ['b', 'c']) await appendFile(await journalOf(id), '00000100 0123');

    const [after] = await Promise.all([start('b'), start('c')]);
    await after.actions.add('last');
    expect(after.value).toEqual([...items, 'last']);
    expect(faults).toEqual([]);
  });

  it('R20: the others carry on when one journal is damaged, and it is left untouched', async () => {
    const [before] = await startAll();
    await before.actions.add('first');
    await stopAll();
    const file = await journalOf('a');
    const damaged = (await readFile(file, 'utf8')).replace('prepare', 'prepaid');
    await writeFile(file, damaged);

    const [after] = await startAll();
    await after.actions.add('second');
    expect(after.value).toEqual(['first', 'second']);
    expect(faults).toEqual(['a storage-corrupt']);
    expect(await readFile(file, 'utf8')).toBe(damaged);
  });
});
