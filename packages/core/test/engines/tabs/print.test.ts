import { describe, expect, it, vi } from 'vitest';
import { createTabsNode } from '../../../src/engines/tabs/join.ts';
import type { DoyenNode } from '../../../src/index.ts';
import type { SimPage } from '../../../src/testing/simulator/sim-browser.ts';
import { BrowserHarness } from '../../testing/simulator/browser-harness.ts';

interface Tab {
  readonly page: SimPage;
  readonly node: DoyenNode;
  /** The messages and gaps on the channels `a` and `b`. */
  readonly log: string[];
}

async function openTabs() {
  const harness = new BrowserHarness({ latencyMs: [1, 10] });
  const faults: string[] = [];

  const start = (id: string): Tab => {
    const page = harness.page(id);
    const node = createTabsNode({ cluster: 'c', id }, page);
    const log: string[] = [];
    node.addEventListener('fault', ({ message }) => faults.push(message));
    for (const name of ['a', 'b']) {
      const channel = node.channel(name);
      channel.addEventListener('message', ({ data }) => log.push(`${name} ${data[0]}`));
      channel.addEventListener('gap', ({ missed }) => log.push(`${name} missed ${missed}`));
    }
    return { page, node, log };
  };

  const open = async (id: string) => {
    const tab = start(id);
    await harness.run(200);
    return tab;
  };

  /** Ends a tab's pause after `ms`, and then lets half a second pass. */
  const resumeAfter = async (ms: number, { page }: Tab) => {
    await harness.run(ms);
    page.resume(() => undefined);
    await harness.run(500);
  };

  const [one, two, three] = [await open('one'), await open('two'), await open('three')];
  return { harness, faults, start, open, resumeAfter, one, two, three };
}

function send(from: Tab, channel: string, to: Tab, value: number): void {
  from.node.channel(channel).send(to.node.id, Uint8Array.of(value));
}

const membersOf = ({ node }: Tab) => node.members.map(({ id }) => id);

describe('channels', () => {
  it.each(['one', 'three'] as const)(
    'B7e: a tab gets one gap for the last messages that it missed (%s prints)',
    async (id) => {
      const { harness, resumeAfter, two, ...tabs } = await openTabs();
      const printer = tabs[id];
      send(two, 'a', printer, 1);
      send(two, 'b', printer, 1);
      await harness.run(100);

      printer.page.print();
      send(two, 'a', printer, 2);
      send(two, 'a', printer, 3);
      await resumeAfter(4_000, printer);
      expect(printer.log).toEqual(['a 1', 'b 1', 'a missed 2']);

      send(two, 'a', printer, 4);
      printer.page.pause();
      await resumeAfter(4_000, printer);
      expect(printer.log.slice(3)).toEqual(['a 4']);
    },
  );

  it('B7e: after a short pause, the next message reveals the losses on every channel', async () => {
    const { harness, resumeAfter, one, two, three } = await openTabs();
    three.page.print();
    send(two, 'a', three, 1);
    send(one, 'b', three, 1);
    await resumeAfter(300, three);

    send(two, 'a', three, 2);
    await harness.run(100);
    expect(three.log).toEqual(['a missed 1', 'a 2', 'b missed 1']);
  });

  it('B7e: a tab that was only blocked gets its messages, and no gap', async () => {
    const { resumeAfter, one, two, three } = await openTabs();
    three.page.pause();
    send(one, 'a', three, 1);
    await resumeAfter(10_000, three);
    expect([one.log, two.log, three.log]).toEqual([[], [], ['a 1']]);
  });

  it('B7e: a tab gets its gap although the sender was printing when it resumed', async () => {
    const { resumeAfter, two, three } = await openTabs();
    three.page.print();
    send(two, 'a', three, 1);
    two.page.print();
    await resumeAfter(4_000, three);
    await resumeAfter(4_000, two);
    expect([two.log, three.log]).toEqual([[], ['a missed 1']]);
  });

  it('B7e: a message that `send()` has refused causes no gap', async () => {
    const { harness, resumeAfter, one, two } = await openTabs();
    const data = new Uint8Array(12 * 1024 * 1024);
    two.page.pause();
    const results = [1, 2, 3].map(() => one.node.channel('a').send('two', data));
    await resumeAfter(4_000, two);
    send(one, 'a', two, 1);
    await harness.run(100);
    expect([results.at(-1), two.log]).toEqual(['dropped', ['a 0', 'a 0', 'a 1']]);
  });

  it('B7e: a reloaded tab’s messages arrive or cause a gap while its old page is listed', async () => {
    const { harness, open, resumeAfter, two, three } = await openTabs();
    three.page.print();
    two.page.stop();
    await harness.run(500);
    const reloaded = await open('two');
    reloaded.node.addEventListener('memberjoin', () => send(reloaded, 'a', three, 1));
    await resumeAfter(4_000, three);
    expect(three.log).toEqual([expect.stringMatching(/^a (missed )?1$/)]);
  });

  it('B7e: malformed counts change nothing', async () => {
    const { harness, faults, resumeAfter, two, three } = await openTabs();
    const { held = [] } = harness.browser.manager.snapshot();
    const seats = held
      .filter(({ clientId }) => !clientId?.endsWith('one'))
      .flatMap(({ name = '' }) => name.split('/alive/').slice(1));
    const pair = harness.page('foreigner').openChannel(`doyen/c/${seats.sort().join('/')}`);

    const counts = [-1, 0.5, 1e300, Number.NaN, Infinity, '7', 7n, null, {}];
    for (const count of counts) {
      pair.postMessage({ type: 'sent', bytes: 0, counts: count });
      pair.postMessage({ type: 'sent', bytes: 0, counts: new Map([['a', count]]) });
      pair.postMessage({ type: 'sent', bytes: 0, counts: new Map([[count, 1]]) });
      pair.postMessage({ type: 'data', channel: 'a', epoch: 0, data: {}, sequence: count });
    }
    await harness.run(100);

    three.page.print();
    send(two, 'a', three, 1);
    await resumeAfter(4_000, three);
    expect([two.log, three.log, faults]).toEqual([[], ['a missed 1'], []]);
  });
});

describe('members', () => {
  it.each([
    ['one', 'two'],
    ['two', 'one'],
    ['two', 'three'],
    ['three', 'one'],
  ] as const)('B7f: %s drops %s, which closed while it printed', async (printer, closer) => {
    const { faults, resumeAfter, ...tabs } = await openTabs();
    tabs[printer].page.print();
    await tabs[closer].node.leave();
    await resumeAfter(4_000, tabs[printer]);

    const others = ['one', 'three', 'two'].filter((id) => id !== closer);
    expect([membersOf(tabs[printer]), faults]).toEqual([others, []]);
  });

  it('B7f: the next in line leads as soon as its short print ends', async () => {
    const { faults, resumeAfter, one, two } = await openTabs();
    two.page.print();
    await one.node.leave();
    await resumeAfter(500, two);
    expect([two.node.leadership.isSelf, faults]).toEqual([true, []]);
  });

  // These times cover every step of joining.
  it.each([0, 5, 10, 15, 20, 30])(
    'B7c: a tab that prints %i ms after loading meets those that opened before and meanwhile',
    async (ms) => {
      const { harness, faults, start, open, resumeAfter, one } = await openTabs();
      const four = start('four');
      await harness.run(ms);
      four.page.print();
      await harness.run(100);
      const five = await open('five');
      await resumeAfter(10_000, four);

      const all = ['five', 'four', 'one', 'three', 'two'];
      expect([one, four, five].map(membersOf)).toEqual([all, all, all]);
      expect([four.node.leadership.current?.id, faults]).toEqual(['one', []]);
    },
  );

  it('B7c: a tab meets a follower whose pause was too short to notice', async () => {
    const { harness, open, resumeAfter, three } = await openTabs();
    three.page.print();
    const four = await open('four');
    await resumeAfter(500, three);
    await harness.run(2_000);
    expect([three, four].map((tab) => membersOf(tab).length)).toEqual([4, 4]);
  });

  it('B7c: a tab that resumes meets a follower that is in a short pause just then', async () => {
    const { harness, open, resumeAfter, three } = await openTabs();
    three.page.print();
    const four = await open('four');
    four.page.print();
    await resumeAfter(4_000, three);

    three.page.print();
    four.page.resume(() => undefined);
    await resumeAfter(300, three);
    await harness.run(2_000);
    expect([three, four].map((tab) => membersOf(tab).length)).toEqual([4, 4]);
  });

  it('B7c: a tab that opens beside a frozen one does not keep greeting it', async () => {
    const { harness, open, two, three } = await openTabs();
    for (const { node } of [two, three]) await node.leave();
    const frozen = await open('frozen');
    frozen.page.pause();
    const late = harness.page('late');
    const lobby = vi.fn();
    harness.page('listener').openChannel('doyen/c/all').onmessage = lobby;
    createTabsNode({ cluster: 'c', id: 'late' }, late);
    await harness.run(600_000);
    expect(lobby).toHaveBeenCalledTimes(2);
  });
});
