import { describe, expect, it } from 'vitest';
import { withResolvers } from '../../src/base/promise.ts';
import { memoryFence, minEpochOf } from '../../src/fence/index.ts';
import { type FenceClient, fenceContract } from '../../src/testing/contracts/fence-contract.ts';
import { listClient } from './list-client.ts';
import { token } from './token.ts';

describe('X3: memoryFence', () => {
  fenceContract({
    suite: { describe, it },
    setup() {
      const texts: string[] = [];
      const client: FenceClient = listClient(memoryFence(), texts);
      return { client: () => client, effects: async () => texts };
    },
    capabilities: { isDurable: false },
  });

  it('X1: the token check and the effect are atomic', () => {
    const fence = memoryFence();
    let isDone = false;
    void fence.admit(token(1), () => {
      isDone = true;
    });
    expect(isDone).toBe(true);
  });

  it("X2: open() waits for an older token's running effect and blocks new ones", async () => {
    const fence = memoryFence();
    const { promise, resolve } = withResolvers<void>();
    const order: string[] = [];
    const begun = fence.admit(token(1), async () => {
      await promise;
      order.push('effect of 1');
    });
    const opened = fence.open(token(2, 'y')).then(() => order.push('opened for 2'));
    const late = fence.admit(token(1), () => order.push('late effect of 1'));
    await expect(Promise.race([opened, Promise.resolve('waiting')])).resolves.toBe('waiting');
    resolve();
    await expect(late).rejects.toMatchObject({ code: 'fenced', verdict: 'stale', highestEpoch: 2 });
    await Promise.all([begun, opened]);
    expect(order).toEqual(['effect of 1', 'opened for 2']);
  });

  it("returns the effect's result and propagates its error", async () => {
    const fence = memoryFence();
    expect(await fence.admit(token(1), async () => 'value')).toBe('value');
    const failure = new Error('full');
    await expect(fence.admit(token(1), () => Promise.reject(failure))).rejects.toBe(failure);
    expect(await fence.admit(token(1), () => 'next')).toBe('next');
  });

  it('X1: mutating a token after presenting it has no effect', async () => {
    const fence = memoryFence();
    const changing = { ...token(1) };
    const { promise, resolve } = withResolvers<void>();
    const first = fence.admit(token(1), () => promise);
    const second = fence.admit(changing, () => undefined);
    changing.epoch = 9;
    resolve();
    await Promise.all([first, second]);
    expect(await fence.highestEpoch()).toBe(1);
  });

  it('M11: rejects as busy when 1024 effects are already queued', async () => {
    const fence = memoryFence();
    const { promise, resolve } = withResolvers<void>();
    let count = 0;
    const first = fence.admit(token(1), () => promise);
    const waiting = Array.from({ length: 1024 }, () => fence.admit(token(1), () => (count += 1)));
    await expect(fence.admit(token(1), () => (count += 1))).rejects.toMatchObject({ code: 'busy' });
    resolve();
    await Promise.all([first, ...waiting]);
    expect(count).toBe(1024);
  });

  it('X1: admits only the configured cluster', async () => {
    const fence = memoryFence({ cluster: 'orders' });
    await expect(fence.open(token(1, 'x', 'other'))).rejects.toMatchObject({ verdict: 'foreign' });
    await fence.open(token(1, 'x', 'orders'));
  });

  it('names the invalid option', () => {
    expect(() => memoryFence({ cluster: '' })).toThrow(/cluster must be 1 to 128 bytes/);
    expect(() => memoryFence({ cluster: 7 as unknown as string })).toThrow(TypeError);
  });
});

describe('minEpochOf', () => {
  it('E11: returns the highest epoch across fences, or 0 if there are none', async () => {
    const fences = [memoryFence(), memoryFence(), memoryFence()] as const;
    await fences[0].open(token(4));
    await fences[1].open(token(9));
    expect(await minEpochOf(...fences)()).toBe(9);
    expect(await minEpochOf()()).toBe(0);
  });

  it('E11: rejects when any fence cannot be read', async () => {
    const silent = { highestEpoch: () => Promise.reject(new Error('unreachable')) };
    await expect(minEpochOf(memoryFence(), silent)()).rejects.toThrow('unreachable');
  });
});
