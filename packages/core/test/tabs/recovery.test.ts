import { expect, it, onTestFinished } from 'vitest';
import { memoryFence } from '../../src/fence/index.ts';
import type { DoyenNode } from '../../src/index.ts';
import { state } from '../../src/service/index.ts';
import type { TabsEngine } from '../../src/tabs/engine.ts';
import { createTabsNode, type JoinTabsOptions, join } from '../../src/tabs/join.ts';
import type { SimPage } from '../../src/testing/simulator/sim-browser.ts';
import { BrowserStage } from '../sim/browser-stage.ts';

const enter = (page: SimPage, options: Partial<JoinTabsOptions> = {}): DoyenNode =>
  createTabsNode({ cluster: 'c', id: page.id, ...options }, page);

/** The terms of a node, as they begin and end. */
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
  'E5, E11: a tab whose minEpoch comes late (candidate: %s) still knows who leads',
  async (candidate) => {
    const stage = new BrowserStage();
    const leader = enter(stage.page('leader'));
    const faults: string[] = [];
    leader.addEventListener('fault', ({ code }) => faults.push(code));
    await stage.run(1_000);
    const page = stage.page('late');
    const minEpoch = () => new Promise<number>((answer) => void page.timer(() => answer(100), 500));
    const late = enter(page, { candidate, minEpoch });
    await stage.run(2_000);
    const [one, other] = [leader, late].map(({ leadership }) => leadership);
    expect(one?.current?.id).toBe(other?.current?.id);
    expect(one?.current).not.toBeNull();
    expect(one?.epoch).toBeGreaterThan(100);
    expect(faults).toEqual([]);
  },
);

it('E11, B2: a visible tab whose minEpoch has failed is offered no lead', async () => {
  const stage = new BrowserStage();
  const page = stage.page('leader');
  const terms = termsOf(enter(page, { preferVisible: { afterMs: 1_000 } }));
  await stage.run(100);
  enter(stage.page('other'), {
    minEpoch: async () => {
      throw new Error('503');
    },
  });
  await stage.run(1_000);
  page.lifecycle('hidden');
  await stage.run(60_000);
  expect(terms).toEqual(['begin 1']);
});

it('E11: a tab that has left tells nothing more when its minEpoch fails', async () => {
  const stage = new BrowserStage();
  const page = stage.page('only');
  const minEpoch = () =>
    new Promise<number>((_, reject) => void page.timer(() => reject(new Error('503')), 500));
  const node = enter(page, { minEpoch });
  const events: string[] = [];
  for (const type of ['fault', 'memberupdate', 'statechange'] as const)
    node.addEventListener(type, () => events.push(type));
  await stage.run(100);
  void node.leave();
  await stage.run(1_000);
  expect(events.at(-1)).toBe('statechange');
});

it('E7: a count that fails after another has succeeded ends no term', async () => {
  const stage = new BrowserStage();
  const page = stage.page('only');
  const count = page.count.bind(page);
  page.count = () => {
    page.count = count;
    return new Promise((_, reject) => void page.timer(() => reject(new Error('slow')), 4_000));
  };
  const terms = termsOf(enter(page));
  await stage.run(20_000);
  expect(terms).toEqual(['begin 1']);
});

it('B5, B8: a tab that has lost its own lock leads again, also after it met another version', async () => {
  const stage = new BrowserStage();
  const node = enter(stage.page('only'));
  await stage.run(1_000);
  stage.page('old').openChannel('doyen/c/all').postMessage([2, 'old']);
  await stage.run(100);
  const { held = [] } = stage.browser.manager.snapshot();
  stage.browser.steal(held.find(({ name }) => name?.includes('/alive/'))?.name ?? '');
  await stage.run(50);
  void node.parts.engine.confirm();
  await stage.run(5_000);
  expect(node.leadership.isSelf).toBe(true);
});

it('X2: a tab whose fences have seen higher epochs than its browser leads above them at once', async () => {
  const stage = new BrowserStage();
  const fences = [memoryFence(), memoryFence()];
  for (const [at, fence] of fences.entries())
    await fence.open({ cluster: 'c', epoch: 500 + 400 * at, holder: 'before' });
  const epochs: number[] = [];
  const work = async ({ epoch }: { readonly epoch: number }) => void epochs.push(epoch);
  void enter(stage.page('only')).leadership.lead(work, { fences });
  await stage.run(1_000);
  expect(epochs).toEqual([901]);
});

it('X4: two browsers that share a fence do not take it from each other all the time', async () => {
  const one = new BrowserStage();
  const other = new BrowserStage({ seed: 2, scheduler: one.scheduler });
  // Otherwise the pages of both would draw the same ids.
  for (const id of ['unused', 'too']) other.page(id);
  const fence = memoryFence();
  let terms = 0;
  for (const [name, stage] of Object.entries({ one, other })) {
    for (const number of [1, 2]) {
      const page = stage.page(`${name}${number}`);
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

it('B1, L9: a member has the newest value although the leader has lost its seat meanwhile', async () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const stage = new BrowserStage({ seed, latencyMs: [1, 30] });
    const pages = ['one', 'two'].map((id) => stage.page(id)) as [SimPage, SimPage];
    const nodes = pages.map((page) => enter(page));
    const carts = nodes.map((node) => state(node, 'cart', 0));
    const set: ((value: number) => void)[] = [];
    for (const [at, { leadership }] of nodes.entries())
      void leadership.lead(async (term) => {
        set.push((value) => carts[at]?.set(term, value));
      });
    await stage.run(3_000);
    const leader = nodes.find(({ leadership }) => leadership.isSelf) as DoyenNode;
    const follower = pages.find(({ id }) => id !== leader.id) as SimPage;
    set[0]?.(1);
    await stage.run(1_000);
    follower.pause();
    stage.browser.steal((leader.parts.engine as TabsEngine).ownLock);
    await stage.run(800);
    set[0]?.(2);
    await stage.run(200);
    follower.resume(() => undefined);
    await stage.run(10_000);
    expect(carts.map(({ value }) => value)).toEqual([2, 2]);
  }
});

it('E13: a lone tab leads again 10 s after it resigned, also when timers fire early', async () => {
  const stage = new BrowserStage();
  const page = stage.page('only');
  const timer = page.timer.bind(page);
  page.timer = (callback, delayMs) => timer(callback, delayMs - 1);
  const node = enter(page);
  await stage.run(1_000);
  // After this no tab takes the lock from one that is silent.
  stage.page('old').openChannel('doyen/c/all').postMessage([2, 'old']);
  await stage.run(100);
  void node.leadership.resign();
  await stage.run(11_000);
  expect(node.leadership.isSelf).toBe(true);
});

it('B8: a tab whose lock was stolen just after it had joined is not taken for one from before', async () => {
  const ends: unknown[] = [];
  for (let seed = 1; seed <= 40; seed += 1) {
    const stage = new BrowserStage({ seed });
    const older = stage.page('older');
    await stage.run(1_000);
    const page = stage.page('younger');
    const robbed = enter(page);
    await stage.run(1_000);
    page.lifecycle('freeze');
    page.pause();
    const nodes = [robbed, enter(older)];
    await stage.run(5_000);
    stage.browser.steal((robbed.parts.engine as TabsEngine).ownLock);
    await stage.run(1_000);
    page.resume(() => page.lifecycle('resume'));
    await stage.run(5_000);
    ends.push(...nodes.filter(({ state }) => state === 'failed'));
  }
  expect(ends).toEqual([]);
});

it('B8: after the data of the site were cleared, the tabs from before end', async () => {
  const stage = new BrowserStage();
  const old = ['one', 'two'].map((id) => enter(stage.page(id)));
  const codes: unknown[] = [];
  for (const node of old)
    node.addEventListener('statechange', ({ error }) => codes.push(error?.code));
  await stage.run(5_000);
  // The browser gives newer pages other locks, and an empty database; the channels are the same.
  const cleared = new BrowserStage({ seed: 2, scheduler: stage.scheduler });
  Object.assign(cleared.browser, { channels: stage.browser.channels });
  for (const id of ['unused', 'too']) cleared.page(id);
  const young = ['three', 'four'].map((id) => enter(cleared.page(id)));
  await stage.run(5_000);
  expect(old.map(({ state }) => state)).toEqual(['failed', 'failed']);
  expect(codes.filter(Boolean)).toEqual(['storage-cleared', 'storage-cleared']);
  expect(young.map(({ leadership }) => leadership.current?.id)).toEqual(['three', 'three']);
});

it('B9: on plain http an id that is undefined counts as none', async () => {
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
