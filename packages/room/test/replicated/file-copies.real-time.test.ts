import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { combine, type DoyenNode, join, MemoryNetwork, memory, type Transport } from '@doyen/core';
import { withResolvers } from '@doyen/core/internal';
import { fileStore } from '@doyen/core/store';
import { broadcastChannel } from '@doyen/core/transport';
import { createSecret, websocket } from '@doyen/core/websocket';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';

const alone = () => memory({ network: new MemoryNetwork() });

/** A wrapper that starts its transport late, as one that first fetches a token would. */
function delayed(inner: Transport, start: Promise<unknown>): Transport {
  return {
    start: (handler, options) => void start.then(() => inner.start(handler, options)),
    send: (...args) => inner.send(...args),
    close: () => inner.close(),
  };
}

describe('saved copies in a file store', () => {
  let node: DoyenNode | undefined;
  let faults: string[];
  let folder: string;

  beforeEach(async () => {
    faults = [];
    folder = await mkdtemp(path.join(tmpdir(), 'doyen-copies-'));
  });

  afterEach(async () => {
    await node?.leave();
    await rm(folder, { recursive: true, maxRetries: 5 });
  });

  async function restart(transport: Transport) {
    await node?.leave();
    const store = fileStore(path.join(folder, 'a'));
    node = await join({ cluster: 'files', id: 'a', transport, store });
    node.addEventListener('fault', ({ code }) => {
      if (code === 'storage-failed' || code === 'storage-corrupt') faults.push(code);
    });
    const list = replicated(node, 'list', [] as string[], {
      actions: { add: (items, item: string) => items.push(item) },
    });
    await list.ready();
    return list;
  }

  async function journals(): Promise<string[]> {
    const names = (await readdir(folder)).filter((name) => name.includes('.journal'));
    return names.map((name) => path.join(folder, name));
  }

  it('R28: a copy in a store survives a year of silence', async () => {
    await (await restart(alone())).actions.add('x');
    await node?.leave();
    const { now } = Date;
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 366 * 86_400_000);
    onTestFinished(() => clock.mockRestore());
    expect((await restart(alone())).value).toEqual(['x']);
  });

  it('R21: resumes after a restart, and forget() leaves no file', async () => {
    await (await restart(alone())).actions.add('x');
    const list = await restart(alone());
    expect(list.value).toEqual(['x']);
    await list.forget();
    expect(await journals()).toEqual([]);
    expect(faults).toEqual([]);
  });

  it('R29: reports damaged files, and saves again', async () => {
    await (await restart(alone())).actions.add('lost');
    await node?.leave();
    for (const file of await journals()) await writeFile(file, 'damaged');
    await (await restart(alone())).actions.add('kept');
    expect(new Set(faults)).toEqual(new Set(['storage-corrupt']));
    expect((await restart(alone())).value).toEqual(['kept']);
  });

  it('R29a: an empty room leaves a damaged file, and new work only renames it', async () => {
    await (await restart(alone())).actions.add('precious');
    await node?.leave();
    const contents = async () => Promise.all((await journals()).map((at) => readFile(at, 'utf8')));
    const at = (await contents()).findIndex((text) => text.includes('precious'));
    const file = (await journals())[at] as string;
    const damaged = (await readFile(file, 'utf8')).replace('precious', 'precioux');
    await writeFile(file, damaged);

    const list = await restart(alone());
    await sleep(200);
    expect([list.value, faults]).toEqual([[], ['storage-corrupt']]);
    expect(await readFile(file, 'utf8')).toBe(damaged);

    await list.actions.add('new');
    expect(await readFile(`${file}.damaged`, 'utf8')).toBe(damaged);
    await list.forget();
    expect(await journals()).toEqual([]);
  });

  it('R27: a copy belongs to the secret, whichever transport declares it', async () => {
    const [one, two] = [createSecret(), createSecret()];
    await (await restart(alone())).actions.add('public');
    await (await restart(broadcastChannel({ secret: one }))).actions.add('one');
    await (await restart(broadcastChannel({ secret: two }))).actions.add('two');

    for (const transportOf of [
      () => websocket({ secret: one }),
      () => combine(alone(), broadcastChannel({ secret: one })),
    ])
      expect((await restart(transportOf())).value).toEqual(['one']);
    const later = new Promise((resolve) => setTimeout(resolve, 200));
    const late = await restart(combine(alone(), delayed(broadcastChannel({ secret: one }), later)));
    await expect.poll(() => late.value, { timeout: 10_000 }).toEqual(['one']);

    // The transports have closed by now, and with them the record of the secret.
    const list = await restart(broadcastChannel({ secret: two }));
    await node?.leave();
    await list.forget();
    expect((await restart(alone())).value).toEqual(['public']);
    for (const file of await journals()) {
      const text = await readFile(file, 'utf8');
      for (const trace of [one, two, '"two\\']) expect(text).not.toContain(trace);
    }
    expect(faults).toEqual([]);
  });

  it('R27: stops saving if a secret is declared after the state was used', async () => {
    const { promise, resolve: start } = withResolvers<void>();
    const transport = delayed(broadcastChannel({ secret: createSecret() }), promise);
    await (await restart(alone())).actions.add('public');
    const list = await restart(transport);
    start();
    await expect.poll(() => faults, { timeout: 10_000 }).toEqual(['storage-failed']);
    await list.actions.add('private');
    expect((await restart(alone())).value).toEqual(['public']);
  });
});
