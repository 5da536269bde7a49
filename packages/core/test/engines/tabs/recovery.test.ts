import { expect, it, onTestFinished } from 'vitest';
import { fixedSeeds } from '../../../../../test-support/fault-schedules/schedule-count.ts';
import type { TabsEngine } from '../../../src/engines/tabs/engine.ts';
import { createTabsNode, join } from '../../../src/engines/tabs/join.ts';
import type { JoinTabsOptions } from '../../../src/engines/tabs/options.ts';
import { state } from '../../../src/features/service/state.ts';
import { memoryFence } from '../../../src/fence/index.ts';
import type { DoyenNode } from '../../../src/index.ts';
import type { SimPage } from '../../../src/testing/simulator/sim-browser.ts';
import { BrowserHarness } from '../../testing/simulator/browser-harness.ts';

const enter = (page: SimPage, options: Partial<JoinTabsOptions> = {}): DoyenNode =>
  createTabsNode({ cluster: 'c', id: page.id, ...options }, page);

/** Records the start and end of each of a node's terms. */
function termsOf(node: DoyenNode): string[] {
  const terms: string[] = [];
  void node.leadership.lead(async ({ epoch, signal }) => {
    terms.push(`begin ${epoch}`);
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    terms.push(`end ${epoch}: ${signal.reason.code}`);
  });
  return terms;
}

it.each([true, false])(
  'E5, E11: a tab whose minEpoch resolves late still agrees on the leader (candidate: %s)',
  async (candidate) => {
    const harness = new BrowserHarness();
    const leader = enter(harness.page('leader'));
    const faults: string[] = [];
    leader.addEventListener('fault', ({ code }) => faults.push(code));
    await harness.run(1_000);
    const page = harness.page('late');
    const minEpoch = () => new Promise<number>((answer) => void page.timer(() => answer(100), 500));
    const late = enter(page, { candidate, minEpoch });
    await harness.run(2_000);
    const [one, other] = [leader, late].map(({ leadership }) => leadership);
    expect(one?.current?.id).toBe(other?.current?.id);
    expect(one?.current).not.toBeNull();
    expect(one?.epoch).toBeGreaterThan(100);
    expect(faults).toEqual([]);
  },
);

it('E11, B2: leadership is not transferred to a visible tab whose minEpoch failed', async () => {
  const harness = new BrowserHarness();
  const page = harness.page('leader');
  const terms = termsOf(enter(page, { preferVisible: { afterMs: 1_000 } }));
  await harness.run(100);
  enter(harness.page('other'), {
    minEpoch: async () => {
      throw new Error('503');
    },
  });
  await harness.run(1_000);
  page.lifecycle('hidden');
  await harness.run(60_000);
  expect(terms).toEqual(['begin 1']);
});

it('E11: a minEpoch failure is not reported after the tab has left', async () => {
  const harness = new BrowserHarness();
  const page = harness.page('only');
  const minEpoch = () =>
    new Promise<number>((_, reject) => void page.timer(() => reject(new Error('503')), 500));
  const node = enter(page, { minEpoch });
  const events: string[] = [];
  for (const type of ['fault', 'memberupdate', 'statechange'] as const)
    node.addEventListener(type, () => events.push(type));
  await harness.run(100);
  void node.leave();
  await harness.run(1_000);
  expect(events.at(-1)).toBe('statechange');
});

it('E7: a late failure of an earlier epoch increment does not end the term', async () => {
  const harness = new BrowserHarness();
  const page = harness.page('only');
  const count = page.count.bind(page);
  page.count = () => {
    page.count = count;
    return new Promise((_, reject) => void page.timer(() => reject(new Error('slow')), 4_000));
  };
  const terms = termsOf(enter(page));
  await harness.run(20_000);
  expect(terms).toEqual(['begin 1']);
});

it('B5, B8: a tab that lost its liveness lock is reelected, even after seeing another version', async () => {
  const harness = new BrowserHarness();
  const node = enter(harness.page('only'));
  await harness.run(1_000);
  harness.page('old').openChannel('doyen/c/all').postMessage([2, 'old']);
  await harness.run(100);
  const { held = [] } = harness.browser.manager.snapshot();
  harness.browser.steal(held.find(({ name }) => name?.includes('/alive/'))?.name ?? '');
  await harness.run(50);
  void node.engine.confirm();
  await harness.run(5_000);
  expect(node.leadership.isSelf).toBe(true);
});

it("X2: a tab immediately advances its epoch past its fences' high-water marks", async () => {
  const harness = new BrowserHarness();
  const fences = [memoryFence(), memoryFence()];
  for (const [at, fence] of fences.entries())
    await fence.open({ cluster: 'c', epoch: 500 + 400 * at, holder: 'before' });
  const epochs: number[] = [];
  const work = async ({ epoch }: { readonly epoch: number }) => void epochs.push(epoch);
  void enter(harness.page('only')).leadership.lead(work, { fences });
  await harness.run(1_000);
  expect(epochs).toEqual([901]);
});

it('X4: two browsers that share a fence do not preempt each other in a tight loop', async () => {
  const one = new BrowserHarness();
  const other = new BrowserHarness({ seed: 2, scheduler: one.scheduler });
  // Otherwise both browsers would generate the same random ids.
  for (const id of ['unused', 'too']) other.page(id);
  const fence = memoryFence();
  let terms = 0;
  for (const [name, harness] of Object.entries({ one, other })) {
    for (const number of [1, 2]) {
      const page = harness.page(`${name}${number}`);
      void enter(page).leadership.lead(
        async ({ token, signal }) => {
          terms += 1;
          while (!signal.aborted) {
            await fence.admit(token, () => undefined);
            await new Promise<void>((next) => void page.timer(next, 100));
          }
        },
        { fences: [fence] },
      );
    }
  }
  await one.run(60_000);
  expect(terms).toBeLessThan(30);
});

it('B1, L9: a follower gets the latest state even if the leader lost its liveness lock', async () => {
  for (const seed of fixedSeeds(20)) {
    const harness = new BrowserHarness({ seed, latencyMs: [1, 30] });
    const pages = ['one', 'two'].map((id) => harness.page(id)) as [SimPage, SimPage];
    const nodes = pages.map((page) => enter(page));
    const carts = nodes.map((node) => state(node, 'cart', 0));
    const set: ((value: number) => void)[] = [];
    for (const [at, { leadership }] of nodes.entries())
      void leadership.lead(async (term) => {
        set.push((value) => carts[at]?.set(term, value));
      });
    await harness.run(3_000);
    const leader = nodes.find(({ leadership }) => leadership.isSelf) as DoyenNode;
    const follower = pages.find(({ id }) => id !== leader.id) as SimPage;
    set[0]?.(1);
    await harness.run(1_000);
    follower.pause();
    harness.browser.steal((leader.engine as TabsEngine).ownLock);
    await harness.run(800);
    set[0]?.(2);
    await harness.run(200);
    follower.resume(() => undefined);
    await harness.run(10_000);
    expect(carts.map(({ value }) => value)).toEqual([2, 2]);
  }
});

it('E13: a lone tab is reelected 10 s after resigning, even if timers fire early', async () => {
  const harness = new BrowserHarness();
  const page = harness.page('only');
  const timer = page.timer.bind(page);
  page.timer = (callback, delayMs) => timer(callback, delayMs - 1);
  const node = enter(page);
  await harness.run(1_000);
  // Seeing another version stops tabs from stealing the lock from an unknown holder.
  harness.page('old').openChannel('doyen/c/all').postMessage([2, 'old']);
  await harness.run(100);
  void node.leadership.resign();
  await harness.run(11_000);
  expect(node.leadership.isSelf).toBe(true);
});

it('B8: a lock stolen shortly after joining is not mistaken for cleared site data', async () => {
  const ends: unknown[] = [];
  for (const seed of fixedSeeds(40)) {
    const harness = new BrowserHarness({ seed });
    const older = harness.page('older');
    await harness.run(1_000);
    const page = harness.page('younger');
    const robbed = enter(page);
    await harness.run(1_000);
    page.lifecycle('freeze');
    page.pause();
    const nodes = [robbed, enter(older)];
    await harness.run(5_000);
    harness.browser.steal((robbed.engine as TabsEngine).ownLock);
    await harness.run(1_000);
    page.resume(() => page.lifecycle('resume'));
    await harness.run(5_000);
    ends.push(...nodes.filter(({ state }) => state === 'failed'));
  }
  expect(ends).toEqual([]);
});

it('B8: tabs opened before site data was cleared fail with storage-cleared', async () => {
  const harness = new BrowserHarness();
  const old = ['one', 'two'].map((id) => enter(harness.page(id)));
  const codes: unknown[] = [];
  for (const node of old)
    node.addEventListener('statechange', ({ error }) => codes.push(error?.code));
  await harness.run(5_000);
  // Newer pages get separate locks and an empty database, but share the same channels.
  const cleared = new BrowserHarness({ seed: 2, scheduler: harness.scheduler });
  Object.assign(cleared.browser, { channels: harness.browser.channels });
  for (const id of ['unused', 'too']) cleared.page(id);
  const young = ['three', 'four'].map((id) => enter(cleared.page(id)));
  await harness.run(5_000);
  expect(old.map(({ state }) => state)).toEqual(['failed', 'failed']);
  expect(codes.filter(Boolean)).toEqual(['storage-cleared', 'storage-cleared']);
  expect(young.map(({ leadership }) => leadership.current?.id)).toEqual(['three', 'three']);
});

it('B9: an undefined id is treated as omitted on plain HTTP', async () => {
  const { navigator, indexedDB } = globalThis;
  onTestFinished(() => {
    Object.defineProperty(globalThis, 'navigator', { value: navigator, configurable: true });
    Object.assign(globalThis, { indexedDB });
  });
  Object.defineProperty(globalThis, 'navigator', { value: {}, configurable: true });
  const open = () => {
    throw new Error('denied');
  };
  Object.assign(globalThis, { indexedDB: { open } });
  const node = await join({ cluster: 'http', id: undefined } as unknown as JoinTabsOptions);
  expect(node.id).toMatch(/^\w+/);
  await node.leave();
});
