import { expect, it } from 'vitest';
import { decode } from '../../src/engines/mesh/machine/wire/message.ts';
import type { Transport, TransportHandler } from '../../src/transport/transport.ts';
import { MemoryCluster, type TestNode } from '../node/memory-cluster.ts';

interface Tab extends Omit<TestNode, 'transport'> {
  readonly id: string;
  readonly instance: string;
  readonly handler: TransportHandler;
}

/** Tabs with local links to each other, which signaling lists. The first one leads. */
async function openTabs(count: number, { hasSignaling = true } = {}) {
  const cluster = new MemoryCluster();
  const ends = new Map<string, Pick<Tab, 'id' | 'instance' | 'handler'>>();
  const silent = new Set<string>();
  const pings: { from: string; to: string }[] = [];

  function list(awayId?: string): void {
    const all = [...ends.values()];
    const listed = hasSignaling ? all : [];
    const peers = listed.map(({ id, instance }) => ({ id, instance, isAway: id === awayId }));
    for (const { id, handler } of all)
      handler.discovery(
        0,
        peers.filter((peer) => peer.id !== id),
      );
  }

  const transportOf = (id: string): Transport => ({
    start(handler, { instance }) {
      const earlier = [...ends.values()];
      ends.set(id, { id, instance, handler });
      for (const other of earlier) {
        other.handler.linkUp(id, { cost: 0 });
        handler.linkUp(other.id, { cost: 0 });
      }
      list();
    },
    send(to, bytes) {
      if (['ping', 'beat'].includes(decode(bytes).type)) pings.push({ from: id, to });
      if (!silent.has(id) && !silent.has(to))
        cluster.platform.timer(() => ends.get(to)?.handler.message(id, bytes), 1);
      return 'sent';
    },
    close: async () => undefined,
  });

  const tabs: Tab[] = [];
  while (tabs.length < count) {
    const id = `tab-${tabs.length}`;
    const added = cluster.add(id, { transport: transportOf(id) });
    await cluster.pass(130);
    tabs.push({ ...added, ...ends.get(id) } as Tab);
  }
  await cluster.pass(12_000);
  const running = () => tabs.filter(({ id }) => !silent.has(id));

  return {
    cluster,
    pings,
    list,
    running,
    at: (index: number) => tabs[index] as Tab,
    hang: ({ id }: Tab) => void silent.add(id),
    /** Releases a tab's lock. */
    crash({ id }: Tab) {
      silent.add(id);
      for (const { handler } of running()) {
        handler.hint(id, 'gone');
        handler.linkDown(id, 'failed');
      }
    },
    /** The time until a condition holds in every running tab. */
    async timeUntil(isMet: (tab: Tab) => boolean): Promise<number> {
      let ms = 0;
      for (; ms < 30_000 && !running().every(isMet); ms += 50) await cluster.pass(50);
      return ms;
    },
  };
}

const follows = (leader: Tab) => (tab: Tab) => tab.node.leadership.current?.id === leader.id;
const suspects = (hung: Tab) => (tab: Tab) =>
  tab.node.members.some(({ id, status }) => id === hung.id && status === 'suspect');

it('M25: a follower pings the leader and one sibling every second, and the rest every 10 s', async () => {
  const { cluster, pings } = await openTabs(6);
  pings.length = 0;
  await cluster.pass(20_000);
  const countOf = (from: number, to: number) =>
    pings.filter((ping) => ping.from === `tab-${from}` && ping.to === `tab-${to}`).length;
  const followers = [1, 2, 3, 4, 5];
  for (const index of followers) {
    expect([countOf(index, 0), countOf(0, index)]).toEqual([20, 20]);
    const counts = followers.filter((to) => to !== index).map((to) => countOf(index, to));
    expect(counts.sort((a, b) => a - b)).toEqual([2, 2, 2, 20]);
  }
});

it('M25: every tab suspects a hung follower, including one that the leader does not watch', async () => {
  const { at, hang, timeUntil } = await openTabs(10);
  // The leader watches the eight members after it on the ring.
  const ring = Array.from({ length: 10 }, (_, index) => at(index));
  ring.sort((a, b) => (a.instance < b.instance ? -1 : 1));
  const unwatched = ring.at(ring.indexOf(at(0)) - 1) as Tab;
  hang(unwatched);
  expect(await timeUntil(suspects(unwatched))).toBeLessThan(4500);
});

it('M13d: a tab that takes over starts with a valid term', async () => {
  const { cluster, at, crash, timeUntil } = await openTabs(5);
  await cluster.pass(3000);
  const seen: boolean[] = [];
  const { leadership } = at(1).node;
  leadership.addEventListener('change', ({ leader }) => leader && seen.push(leadership.isSelf));
  crash(at(0));
  await timeUntil(follows(at(1)));
  expect(seen).toEqual([true]);
});

it.each([
  [4, 2, 5000],
  [6, 3, 5000],
  [6, 5, 8000],
])(
  'M10b: if of %i tabs %i vanish, the rest have a leader within %i ms',
  async (count, lost, ms) => {
    const { at, hang, timeUntil } = await openTabs(count, { hasSignaling: false });
    for (let index = 0; index < lost; index += 1) hang(at(index));
    expect(await timeUntil(follows(at(lost)))).toBeLessThan(ms);
  },
);

it('M25a: tabs watch a new leader immediately', async () => {
  const { cluster, at, hang, timeUntil } = await openTabs(6);
  void at(0).node.leadership.transfer('tab-3');
  await timeUntil(follows(at(3)));
  await cluster.pass(100);
  hang(at(3));
  expect(await timeUntil(suspects(at(3)))).toBeLessThan(2600);
});

it('M25a: tabs notice a successor that hangs together with the leader', async () => {
  const { at, hang, timeUntil } = await openTabs(6);
  hang(at(0));
  hang(at(1));
  expect(await timeUntil(suspects(at(1)))).toBeLessThan(3000);
});

it('M25b: a tab that crashes without a lock is replaced once signaling has lost it', async () => {
  const { at, hang, list, timeUntil } = await openTabs(2);
  hang(at(0));
  list('tab-0');
  expect(await timeUntil(follows(at(1)))).toBeLessThan(1200);
});

it('M25b: that holds after its link has closed too', async () => {
  const { at, hang, list, timeUntil } = await openTabs(2);
  hang(at(0));
  at(1).handler.linkDown('tab-0', 'closed');
  list('tab-0');
  expect(await timeUntil(follows(at(1)))).toBeLessThan(1200);
});

it('M25b: a tab that falls silent just after it was hidden counts as suspended', async () => {
  const { cluster, at, hang, timeUntil } = await openTabs(2);
  at(0).report('hidden');
  await cluster.pass(1000);
  hang(at(0));
  // The lease (E8), and the batching of roster changes.
  expect(await timeUntil(follows(at(1)))).toBeLessThanOrEqual(3250 + 100);
});

it('M25b: a lone follower waits for a listed tab that may only be paused', async () => {
  const { at, hang, timeUntil } = await openTabs(2);
  hang(at(0));
  const waitedMs = await timeUntil(follows(at(1)));
  expect(waitedMs).toBeGreaterThan(10_000);
  expect(waitedMs).toBeLessThan(12_600);
});

it('R24c: a hung tab is not unreachable, even after its eviction', async () => {
  const { cluster, at, hang } = await openTabs(2);
  hang(at(1));
  for (const memberCount of [2, 1]) {
    await cluster.pass(15_000);
    expect(at(0).node.members).toHaveLength(memberCount);
    expect(at(0).node.inspect().unreachable).toEqual([]);
  }
});
