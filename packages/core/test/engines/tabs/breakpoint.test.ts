import { expect, it } from 'vitest';
import { createTabsNode } from '../../../src/engines/tabs/join.ts';
import type { DoyenNode } from '../../../src/index.ts';
import type { SimPage } from '../../../src/testing/simulator/sim-browser.ts';
import { BrowserHarness } from '../../testing/simulator/browser-harness.ts';

async function openTabs(seed = 1) {
  const harness = new BrowserHarness({ seed, latencyMs: [1, 10] });
  const faults: string[] = [];
  const open = async (id: string) => {
    const page = harness.page(id);
    const node = createTabsNode({ cluster: 'c', id }, page);
    node.addEventListener('fault', ({ code }) => faults.push(code));
    await harness.run(200);
    return { page, node };
  };
  const [one, two, three] = [await open('one'), await open('two'), await open('three')];
  return { harness, faults, open, one, two, three };
}

/**
 * Pauses a page as Chromium's debugger does, which discards its messages. Returns its resume
 * function.
 */
function stopAtBreakpoint(page: SimPage): () => void {
  const { arriveMessage } = page;
  page.pause();
  page.arriveMessage = () => undefined;
  return () => {
    page.arriveMessage = arriveMessage;
    page.resume(() => undefined);
  };
}

const leadersOf = (...tabs: { node: DoyenNode }[]) =>
  tabs.map(({ node }) => node.leadership.current?.id);

it.each([1, 2, 3, 4, 5])(
  'B7c: a leader that resumes from a breakpoint follows its successor (seed %i)',
  async (seed) => {
    const { harness, faults, one, two, three } = await openTabs(seed);
    const resume = stopAtBreakpoint(one.page);
    await harness.run(10_000);
    const { epoch } = two.node.leadership;
    resume();
    await harness.run(200);
    expect(leadersOf(one, two, three)).toEqual(['two', 'two', 'two']);
    await harness.run(20_000);
    expect(one.node.leadership.epoch).toBe(epoch);
    expect(faults).toEqual([]);
  },
);

it.each([300, 10_000])(
  'B7c: a follower learns of a handover during its breakpoint of %i ms',
  async (pauseMs) => {
    const { harness, faults, one, two, three } = await openTabs();
    const resume = stopAtBreakpoint(three.page);
    void one.node.leadership.transfer('two');
    await harness.run(pauseMs);
    resume();
    await harness.run(1_000);
    expect(leadersOf(one, two, three)).toEqual(['two', 'two', 'two']);
    expect(faults).toEqual([]);
  },
);

it('B7c: a tab learns of the members that joined or changed during its breakpoint', async () => {
  const { harness, open, two, three } = await openTabs();
  const resume = stopAtBreakpoint(three.page);
  two.node.setMeta('changed');
  const four = await open('four');
  await harness.run(10_000);
  resume();
  await harness.run(1_000);
  for (const { node } of [three, four]) {
    expect(node.members.map(({ id }) => id)).toEqual(['four', 'one', 'three', 'two']);
    expect(node.members.at(-1)?.meta).toBe('changed');
  }
});

it('B7c: two tabs whose breakpoints overlap learn of each other’s changes', async () => {
  const { harness, two, three } = await openTabs();
  const resumeThree = stopAtBreakpoint(three.page);
  two.node.setMeta('changed');
  const resumeTwo = stopAtBreakpoint(two.page);
  for (const resume of [resumeThree, resumeTwo]) {
    await harness.run(5_000);
    resume();
  }
  await harness.run(1_000);
  expect(three.node.members.at(-1)?.meta).toBe('changed');
});

it("B7c: messages that were lost at a breakpoint no longer count toward the tab's backlog", async () => {
  const { harness, one, two } = await openTabs();
  const data = new Uint8Array(12 * 1024 * 1024);
  const send = () =>
    one.node.engine.send({ to: 'two', instance: null, channel: 'c', epoch: 0, data });
  const resume = stopAtBreakpoint(two.page);
  expect([send(), send(), send()]).toEqual(['queued', 'queued', 'dropped']);
  await harness.run(10_000);
  resume();
  await harness.run(1_000);
  expect(send()).toBe('queued');
});
