import { expect, onTestFinished, test, vi } from 'vitest';
import { highestId, join, MemoryNetwork, memory } from '../../../src/index.ts';
import { memoryStore, type Store } from '../../../src/store/index.ts';

async function leaderAlone(store: Store) {
  const network = new MemoryNetwork();
  const transport = memory({ network });
  const node = await join({ cluster: 'c', id: 'a', transport, election: highestId(), store });
  await node.leadership.waitForLeader();
  return node;
}

test('E4: with a store the epoch outlives a restart of the whole cluster', async () => {
  const store = memoryStore();
  for (const epoch of [1, 2, 3]) {
    const node = await leaderAlone(store);
    expect(node.leadership.epoch).toBe(epoch);
    await node.leave();
  }
});

test('E22b: unrecognized store contents fail the node and are not overwritten', async () => {
  const store = memoryStore();
  const bytes = new TextEncoder().encode('no epoch');
  await store.write('c\na', bytes, null);
  const transport = memory({ network: new MemoryNetwork() });
  const node = await join({ cluster: 'c', id: 'a', transport, store });
  const faults: unknown[] = [];
  node.addEventListener('fault', ({ code, cause }) => faults.push({ code, cause }));
  const corrupt = { code: 'storage-corrupt' };
  await expect(node.leadership.lead(() => undefined)).rejects.toMatchObject(corrupt);
  expect(node.state).toBe('failed');
  expect(faults).toMatchObject([{ ...corrupt, cause: corrupt }]);
  await node.leave();
  expect(await store.read('c\na')).toEqual(bytes);
});

test.each([
  ['fails', () => Promise.reject(new Error('down'))],
  ['hangs', () => new Promise<never>(() => undefined)],
])('E22c, E14a: no timer outlives a node whose store and minEpoch %s', async (_how, broken) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  for (const read of [broken, async () => null]) {
    const transport = memory({ network: new MemoryNetwork() });
    const options = {
      store: { read, write: broken },
      ...(read === broken && { minEpoch: broken }),
    };
    const node = await join({ cluster: 'c', id: 'a', transport, ...options });
    node.addEventListener('fault', () => undefined);
    await vi.advanceTimersByTimeAsync(1000);
    let hasLeft = false;
    void node.leave().then(() => {
      hasLeft = true;
    });
    while (!hasLeft) await vi.advanceTimersByTimeAsync(10);
    expect(vi.getTimerCount()).toBe(0);
  }
});

test('E4: a store requires a stable id', async () => {
  const options = { cluster: 'c', transport: memory(), store: memoryStore() };
  await expect(join(options)).rejects.toThrow('store requires a stable id');
});
