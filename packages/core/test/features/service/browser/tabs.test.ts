import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import {
  EVENTUALLY,
  hang,
  setUpChromium,
} from '../../../../../../test-support/browsers/chromium-fixture.ts';
import type { Term } from '../../../../src/index.ts';
import type { App, Member } from './tabs-app.ts';

declare const app: App;
declare const member: Member;

/** For tests that are not about hangs, so that a slow machine cannot cause a failover. */
const PATIENT = { hangTimeoutMs: 60_000 };

const epochOf = (tab: Page) => tab.evaluate(() => member.node.leadership.epoch);
const countOf = (tab: Page) => tab.evaluate(() => member.count.value);
const executedBy = (tab: Page) => tab.evaluate(() => member.executed);

describe('services and state in Chromium tabs', () => {
  const openTab = setUpChromium(new URL('tabs-app.ts', import.meta.url));

  /** Opens a tab and waits until the leader has answered it. The first tab becomes the leader. */
  async function open(id: string, options: { hangTimeoutMs?: number } = {}): Promise<Page> {
    const tab = await openTab();
    await tab.evaluate(async (given) => (await app.start(given)).api.add(0), { id, ...options });
    return tab;
  }

  it('B7, L2: 500 queued calls of 10 ms run in order and depose nobody', async () => {
    const [leader, caller, onlooker] = [await open('a'), await open('b'), await open('c')];
    const epoch = await epochOf(leader);
    const keys = Array.from({ length: 500 }, (_, index) => String(index));
    await caller.evaluate(
      (all) => Promise.all(all.map((key) => member.api.work({ key, blockMs: 10 }))),
      keys,
    );
    expect(await executedBy(leader)).toEqual(keys);
    for (const tab of [leader, caller, onlooker]) expect(await epochOf(tab)).toBe(epoch);
  });

  it('B7, L3: calls made while the leader hangs move to the next leader', async () => {
    const [leader, caller] = [await open('a'), await open('b')];
    const unblock = await hang(leader);
    // Callers only probe a leader that has been quiet for a moment.
    await sleep(1000);
    const keys = ['1', '2', '3'];
    const answers = await caller.evaluate(
      (all) => Promise.all(all.map((key) => member.api.work({ key }))),
      keys,
    );
    expect(answers).toEqual(['b', 'b', 'b']);
    await unblock();
    expect(await leader.evaluate(() => member.api.work({ key: '4' }))).toBe('b');
    expect(await executedBy(leader)).toEqual([]);
    expect(await executedBy(caller)).toEqual([...keys, '4']);
  });

  it('B7: a longer hangTimeoutMs lets a method block for 5 s', async () => {
    const [leader, caller] = [await open('a', PATIENT), await open('b', PATIENT)];
    const epoch = await epochOf(leader);
    expect(await caller.evaluate(() => member.api.work({ key: 'slow', blockMs: 5000 }))).toBe('a');
    expect(await epochOf(caller)).toBe(epoch);
  });

  it('B7: a leader that exceeds hangTimeoutMs is still replaced', async () => {
    const options = { hangTimeoutMs: 4000 };
    const [leader, follower] = [await open('a', options), await open('b', options)];
    const unblock = await hang(leader);
    await expect
      .poll(() => follower.evaluate(() => member.node.leadership.isSelf), EVENTUALLY)
      .toBe(true);
    await unblock();
  });

  it('L9: set() succeeds after a lone tab has blocked for 3 s', async () => {
    const tab = await open('a');
    await tab.evaluate(() => {
      void member.node.leadership.lead((term) => {
        app.block(3000);
        member.count.set(term, 7);
      });
    });
    await expect.poll(() => countOf(tab), EVENTUALLY).toBe(7);
  });

  it('L9: a tab that opens while the leader is busy for 6 s continues its counter', async () => {
    const [first, second] = [await open('a'), await openTab()];
    await first.evaluate(() => member.api.add(50));
    const unblock = await hang(first);
    const [sum] = await Promise.all([
      second.evaluate(async () => (await app.start({ id: 'b' })).api.add(1)),
      sleep(6000).then(unblock),
    ]);
    expect(sum).toBe(51);
    for (const tab of [first, second]) await expect.poll(() => countOf(tab), EVENTUALLY).toBe(51);
  });

  it('L9: a value set just before leave() reaches the other tab', async () => {
    const [leader, follower] = [await open('a', PATIENT), await open('b', PATIENT)];
    await leader.evaluate(async () => {
      const term = await new Promise<Term>((resolve) => void member.node.leadership.lead(resolve));
      member.count.set(term, 99);
      member.count.set(term, 100);
      await member.node.leave();
    });
    await leader.close();
    await expect.poll(() => countOf(follower), EVENTUALLY).toBe(100);
  });

  it('L5, L9: 30 handovers under load lose no call and no write', async () => {
    const tabs = [await open('0', PATIENT), await open('1', PATIENT), await open('2', PATIENT)];
    const loads = await Promise.all(
      tabs.map((tab) => tab.evaluateHandle(() => member.startLoad())),
    );
    for (let round = 0; round < 30; round += 1) {
      await tabs[round % 3]?.evaluate(
        async (next) => {
          await member.api.add(0);
          await member.node.leadership.transfer(next);
        },
        String((round + 1) % 3),
      );
      await sleep(50);
    }
    const results = await Promise.all(loads.map((load) => load.evaluate((stop) => stop())));
    expect(results.flatMap(({ errors }) => errors)).toEqual([]);
    const keys = results.flatMap((result) => result.keys);
    expect((await Promise.all(tabs.map(executedBy))).flat().sort()).toEqual(keys.sort());
    for (const tab of tabs) await expect.poll(() => countOf(tab), EVENTUALLY).toBe(keys.length);
  });

  it.each([
    { value: 'a result', method: 'compile', runs: ['compile'] },
    { value: 'an input', method: 'instantiate', runs: [] },
  ])(
    'L8: $value that only the receiver cannot decode fails just that call',
    async ({ method, runs }) => {
      const [leader, caller] = [await open('a', PATIENT), await open('b', PATIENT)];
      const [before, failure, after] = await caller.evaluate((name) => {
        const { api } = member;
        const options = { timeoutMs: 10_000 };
        const call = () =>
          name === 'compile'
            ? api.compile(undefined, options)
            : api.instantiate(app.createModule(), options);
        // The calls share a task, so they may also share a batch.
        return Promise.all([
          api.work({ key: 'before' }),
          call().then(
            () => null,
            ({ code, message }) => ({ code, message }),
          ),
          api.work({ key: 'after' }),
        ]);
      }, method);
      expect(failure?.message).toContain(`${method}()`);
      expect(['timeout', 'interrupted']).not.toContain(failure?.code);
      expect([before, after]).toEqual(['a', 'a']);
      expect(await executedBy(leader)).toEqual(['before', ...runs, 'after']);
    },
  );

  it('L4: a failed call that nobody awaits is an unhandled rejection', async () => {
    const tab = await open('a');
    const codes = await tab.evaluateHandle(() => {
      const seen: string[] = [];
      addEventListener('unhandledrejection', (event) => {
        event.preventDefault();
        seen.push(event.reason.code);
      });
      Reflect.get(member.api, 'missing')();
      return seen;
    });
    await expect.poll(() => codes.jsonValue(), EVENTUALLY).toEqual(['not-found']);
  });
});
