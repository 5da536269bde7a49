import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { TestBrowser } from '../../../../../../../test-support/browsers/browser.ts';
import { launch } from '../../../../../../../test-support/browsers/chromium.ts';
import type { Tab } from '../../../../../../../test-support/browsers/lifecycle-chromium.ts';
import { openSite, type Site } from '../../../../../../../test-support/site.ts';
import { ElectionObserver } from './election-observer.ts';
import type { ElectionPage, Report } from './page.ts';

declare const page: ElectionPage;

// Only Chromium lets a test trigger these lifecycle states.
describe('leader election among hidden, frozen and suspended tabs in Chromium', () => {
  let site: Site;
  let browser: TestBrowser<Tab>;
  let cluster: ElectionObserver<Tab>;
  let count = 0;
  let expectedFaults: string[];

  beforeAll(async () => {
    site = await openSite(new URL('page.ts', import.meta.url), {
      onPost: (report) => cluster.record(report as Report),
    });
    browser = await launch();
  });

  afterAll(async () => {
    await browser?.close();
    await site?.close();
  });

  beforeEach(() => {
    count += 1;
    expectedFaults = [];
    cluster = new ElectionObserver({ browser, origin: site.origin, name: `lifecycle-${count}` });
  });

  afterEach(async () => {
    await browser.closeTabs();
    expect(cluster.faults).toEqual(expectedFaults);
  });

  it('B2: a frozen tab gives up leadership and its place in the queue, and resumes as a follower', async () => {
    const { one, two, epoch } = await cluster.openThree();
    await two.freeze();
    await one.freeze();
    const next = await cluster.led('three', ['three']);
    expect(next).toBeGreaterThan(epoch);
    await Promise.all([one.thaw(), two.thaw()]);
    expect(await cluster.led('three')).toBe(next);
  });

  it('B7: a leader whose process is suspended is replaced, and resumes as a follower', async () => {
    expectedFaults = ['fault leader-stalled'];
    const { one, two, three, epoch } = await cluster.openThree();
    expect(await one.evaluate(() => page.write())).toBe(`admitted ${epoch}`);
    await one.stop();
    const next = await cluster.ledAbove(epoch, ['two', 'three']);
    const leader = next.id === 'two' ? two : three;
    expect(await leader.evaluate(() => page.write())).toBe(`admitted ${next.epoch}`);
    one.resume();
    expect(await cluster.led(next.id)).toBe(next.epoch);
    expect(await one.evaluate(() => page.write())).toBe(`stale ${epoch}`);
  });

  it("Q10d: a tab that reads a closed leader's offer late does not depose the successor", async () => {
    const { one, two, three } = await cluster.openThree();
    await three.stop();
    await one.evaluate(() => void page.transfer('three')?.catch(String));
    cluster.lose('one');
    await one.close();
    const epoch = await cluster.led('two', ['two']);

    // Having read the offer, the tab either steals the lock or lines up for it.
    three.resume();
    await three.evaluate(() => page.untilLeadingOrNext());
    expect(await two.evaluate(() => page.confirm())).toBe(true);
    expect(await cluster.led('two')).toBe(epoch);
    expect(cluster.maxLeaders).toBe(1);
  });

  it('B7c: a leader at a breakpoint is replaced, and resumes as a follower', async () => {
    expectedFaults = ['fault leader-stalled'];
    const { one, epoch } = await cluster.openThree();
    const resume = await one.stopAtBreakpoint();
    const next = await cluster.ledAbove(epoch, ['two', 'three']);
    await resume();
    expect(await cluster.led(next.id)).toBe(next.epoch);
    // Its report follows that of the change, and would be lost if the tab closed first.
    await cluster.until(() => cluster.faults.length > 0);
  });

  it('B7d, J7: a job that blocks for 10 s as soon as it starts runs three times in four tabs', async () => {
    expectedFaults = Array(2).fill('fault leader-stalled');
    const { one, two, three } = await cluster.openThree();
    const four = await cluster.open('four');
    const reports = (name: string) =>
      cluster.ids.flatMap((id) => cluster.log(id)).filter(({ event }) => event === name);
    for (const tab of [four, three, two, one])
      await tab.evaluate(() => page.hangInEachTerm(10_000));
    await cluster.until(() => reports('hung').length === 3);
    const last = reports('begin').sort((a, b) => a.epoch - b.epoch)[2];
    expect(await cluster.led(last?.id ?? '')).toBe(last?.epoch);
    expect(reports('begin')).toHaveLength(3);
  });

  it('B2: preferVisible moves leadership to the visible tab', async () => {
    const tabs: Tab[] = [];
    for (const id of ['one', 'two']) {
      const tab = await browser.open(`${cluster.url(id)}&wait`);
      await tab.evaluate((options) => page.enter(options), { preferVisible: { afterMs: 300 } });
      await cluster.led(id);
      tabs.push(tab);
    }
    expect(await tabs[0]?.evaluate(() => document.hidden)).toBe(true);
  });

  it('B5: epochs keep increasing if the counter is deleted while tabs are queued or frozen', async () => {
    const { one, two, three, epoch } = await cluster.openThree();
    await two.freeze();
    await three.evaluate(() => page.forget());
    cluster.lose('one');
    await one.close();
    expect(await cluster.led('three', ['three'])).toBeGreaterThan(epoch);
  });
});
