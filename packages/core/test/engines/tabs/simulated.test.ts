import { describe, expect, it, vi } from 'vitest';
import { fixedSeeds } from '../../../../../test-support/fault-schedules/schedule-count.ts';
import {
  eventsOf,
  leaderOf,
  outcomeOf,
  termOf,
} from '../../../../../test-support/simulated-cluster.ts';
import { Peer } from '../../../src/engines/tabs/peer.ts';
import { type SimulateOptions, simulate } from '../../../src/testing/index.ts';

/** Simulates the tabs of one browser until they agree on a leader. */
async function led(options: Partial<SimulateOptions> = {}) {
  const sim = simulate({ seed: 1, engine: 'tabs', ...options });
  const leader = () => sim.running.find((id) => sim.node(id).leadership.isSelf);
  const isLed = () =>
    sim.ids.every((id) => sim.node(id).leadership.current?.id === leader() && leader());
  await sim.runUntil(isLed);
  await sim.run(3_000);
  return { sim, leader: leader() ?? '' };
}

describe('tabs in a simulated browser', () => {
  it('B7: a hung leader is replaced even if storage is slower than the takeover retries', async () => {
    for (const nodes of [2, 4]) {
      const { sim, leader } = await led({ nodes });
      sim.browser.failCounter('slow');
      sim.pause(leader);
      const others = sim.ids.filter((id) => id !== leader);
      const isReplaced = () => others.some((id) => sim.node(id).leadership.isSelf);
      // Each write takes seconds, and some are wasted because several tabs compete.
      expect(await sim.runUntil(isReplaced)).toBeLessThan(40_000);
    }
  });

  it('B7: tabs that have queued many writes on a slow disk have a leader soon after it recovers', async () => {
    for (const seed of fixedSeeds(5)) {
      const { sim, leader } = await led({ seed, nodes: 8 });
      sim.browser.failCounter('slow');
      sim.pause(leader);
      await sim.run(15_000);
      sim.browser.failCounter(null);
      const isReplaced = () => sim.awake.some((id) => sim.node(id).leadership.isSelf);
      expect(await sim.runUntil(isReplaced)).toBeLessThan(5000);
    }
  });

  it('X1c: reports a message from the term just before the current one as stale', async () => {
    const { sim, leader } = await led({ nodes: 3 });
    const [successor = '', receiver = ''] = sim.ids.filter((id) => id !== leader);
    const received: [string, number][] = [];
    const channel = sim.node(receiver).channel('orders');
    for (const type of ['message', 'stale'] as const) {
      channel.addEventListener(type, ({ epoch }) => received.push([type, epoch]));
    }

    const previous = await termOf(sim, leader);
    sim.node(receiver).leadership.setCandidacy(false);
    await sim.run(100);
    void sim.node(leader).leadership.resign();
    const current = await termOf(sim, successor);
    await sim.run(100);

    for (const term of [previous, current]) {
      term.channel('orders').send(receiver, Uint8Array.of(1));
      await sim.run(100);
    }
    expect(received).toEqual([
      ['stale', current.epoch - 1],
      ['message', current.epoch],
    ]);
  });

  it('B5c: a tab leads while its epoch cannot be stored, and stores epochs again afterward', async () => {
    const sim = simulate({ seed: 1, engine: 'tabs', nodes: 1 });
    const faults = () => sim.node('n1').events.filter(({ type }) => type === 'fault');
    const { leadership } = sim.node('n1');
    sim.browser.failCounter('full');
    await sim.runUntil(() => leadership.isSelf, { withinMs: 3000 });
    await sim.run(30_000);
    expect(faults().map(({ code }) => code)).toEqual(['storage-failed', 'storage-failed']);
    sim.browser.failCounter(null);
    void leadership.resign();
    await sim.runUntil(() => leadership.isSelf && leadership.epoch === 2, { withinMs: 15_000 });
    expect(faults()).toHaveLength(2);
    sim.restart('n1');
    await sim.runUntil(() => sim.node('n1').leadership.isSelf);
    expect(sim.node('n1').leadership.epoch).toBeGreaterThan(2);
  });

  it('B7: a leader keeps leadership if it resumes before a successor stores its epoch', async () => {
    const { sim, leader } = await led({ nodes: 2 });
    sim.browser.failCounter('slow');
    sim.pause(leader);
    await sim.runUntil(() => sim.trace().includes('is robbed of doyen/sim/next'));
    sim.resume(leader);
    await sim.run(20_000);
    const { leadership, events } = sim.node(leader);
    expect([leadership.isSelf, leadership.epoch]).toEqual([true, 1]);
    expect(events.filter(({ type }) => type === 'fault')).toEqual([]);
  });

  it('B7: an attempt to replace one hung leader does not delay replacing the next', async () => {
    const { sim } = await led({ nodes: 1 });
    for (const id of ['n2', 'n3', 'n4', 'n5']) {
      sim.add(id);
      await sim.run(100);
    }

    // The youngest tab has the longest backoff.
    for (const id of ['n1', 'n2', 'n3', 'n4']) sim.pause(id);
    await sim.runUntil(() => leaderOf(sim) === 'n5');
    for (const id of ['n2', 'n3', 'n4']) sim.crash(id);
    sim.resume('n1');
    await sim.run(200);
    void sim.node('n5').leadership.resign();
    await sim.run(200);
    expect(leaderOf(sim)).toBe('n1');

    sim.pause('n1');
    expect(await sim.runUntil(() => leaderOf(sim) === 'n5')).toBeLessThan(4000);
  });

  it('B7: a leader that just stalled reports no fault when another tab takes the lock', async () => {
    const { sim, leader } = await led({ nodes: 2 });
    sim.pause(leader);
    await sim.run(2_500);
    sim.resume(leader);
    await sim.run(200);
    expect(sim.node(leader).leadership.isSelf).toBe(true);
    sim.browser.steal('leader', 1_000);
    await sim.run(500);
    const { leadership, events } = sim.node(leader);
    expect(leadership.isSelf).toBe(false);
    expect(events.filter(({ type }) => type === 'fault')).toEqual([]);
  });

  it('B5: only the new leader announces itself after a takeover', async () => {
    const { sim, leader } = await led({ nodes: 4 });
    const post = vi.spyOn(Peer.prototype, 'post');
    sim.crash(leader);
    await sim.run(1000);
    for (const id of sim.running) sim.node(id).channel('work').broadcast(Uint8Array.of(1));
    const told = post.mock.calls.flatMap(([message]) =>
      message.type === 'here' ? message.record.id : [],
    );
    post.mockRestore();
    const next = sim.running.filter((id) => sim.node(id).leadership.isSelf);
    expect([...new Set(told)]).toEqual(next);
  });

  it('B5: a transfer that timed out does not take effect later', async () => {
    const { sim, leader } = await led({ nodes: 2 });
    const [other = ''] = sim.ids.filter((id) => id !== leader);
    sim.pause(other);
    const outcome = sim
      .node(leader)
      .leadership.transfer(other)
      .then(String, () => 'failed');
    await sim.run(10_000);
    expect(await outcome).toBe('failed');
    sim.resume(other);
    await sim.run(10_000);
    const { leadership } = sim.node(leader);
    expect([leadership.isSelf, leadership.epoch]).toEqual([true, 1]);
  });

  it("Q10d: a busy tab that reads a closed leader's offer does not depose the successor", async () => {
    const { sim, leader } = await led({ nodes: 2 });
    sim.add('busy');
    await sim.run(1000);

    sim.pause('busy');
    void sim.node(leader).leadership.transfer('busy');
    await sim.run(50);
    sim.crash(leader);
    await sim.runUntil(() => leaderOf(sim) !== null);
    const successor = leaderOf(sim) as string;
    await sim.run(300);

    sim.resume('busy');
    await sim.run(1000);
    expect(leaderOf(sim)).toBe(successor);
    expect(eventsOf(sim, successor, 'fault')).toEqual([]);
  });

  it('Q10d: a transfer ends with its term, even if the same tab leads again', async () => {
    const { sim } = await led({ nodes: 1 });
    sim.add('busy');
    await sim.run(1000);

    // The target leaves the lock's queue just as it is chosen, so n1 gets the lock again.
    const { leadership } = sim.node('busy');
    leadership.setCandidacy(false);
    const transfer = outcomeOf(sim.node('n1').leadership.transfer('busy'));
    sim.pause('busy');
    await sim.run(50);
    sim.freeze('n1');
    sim.thaw('n1');
    await sim.run(300);
    expect([transfer.value, leaderOf(sim)]).toEqual(['transfer-failed', 'n1']);

    sim.resume('busy');
    leadership.setCandidacy(true);
    await sim.run(1000);
    expect(leaderOf(sim)).toBe('n1');
  });

  it('Q10d: an offer ends with its term, even if the next term has not been announced', async () => {
    const { sim } = await led({ nodes: 1 });
    sim.add('busy');
    await sim.run(1000);

    // The target leaves the lock's queue just as it is chosen, so n1 gets the lock again.
    const { leadership } = sim.node('busy');
    leadership.setCandidacy(false);
    outcomeOf(sim.node('n1').leadership.transfer('busy'));
    sim.pause('busy');
    await sim.run(50);
    sim.freeze('n1');
    sim.thaw('n1');

    // A new leader starts its work first, so a long first step holds back its announcement.
    const { post } = Peer.prototype;
    const spy = vi.spyOn(Peer.prototype, 'post').mockImplementation(function (this: Peer, message) {
      return (message.type === 'here' && message.leads) || post.call(this, message);
    });
    await sim.runUntil(() => sim.node('n1').leadership.isSelf);
    sim.pause('n1');
    spy.mockRestore();

    sim.resume('busy');
    leadership.setCandidacy(true);
    await sim.run(500);
    expect(leadership.isSelf).toBe(false);
  });

  it('B7: a successor that has just started storing its epoch is not displaced', async () => {
    const { sim, leader } = await led({ nodes: 3 });
    await sim.run(10_000);
    sim.browser.steal('leader', 1_000);
    await sim.run(3_000);
    const isLed = () => sim.ids.some((id) => sim.node(id).leadership.isSelf);
    expect(isLed()).toBe(true);
    expect(sim.node(leader).leadership.isSelf).toBe(false);
    expect(sim.trace()).not.toContain('thief  is robbed');
  });

  it("M1: a tab reusing a crashed tab's id joins after the old one is removed", async () => {
    for (const seed of fixedSeeds(110)) {
      const sim = simulate({ seed, engine: 'tabs', latencyMs: [1, 10] });
      await sim.run(500);
      // With some seeds, peers see the new tab before they see the old tab's lock released.
      sim.restart('n2');
      await sim.run(200);
      for (const id of ['n1', 'n3']) {
        const told = sim.node(id).events.filter(({ member }) => member === 'n2');
        const types = told.map(({ type }) => type).filter((type) => type !== 'memberupdate');
        expect(types).toEqual(['memberjoin', 'memberleave', 'memberjoin']);
      }
    }
  });

  it('E11: an implausible minEpoch is ignored and reported', async () => {
    const { sim, leader } = await led({ minEpoch: async () => 2 ** 53 - 2 ** 32 });
    const { leadership, events } = sim.node(leader);
    expect(leadership.epoch).toBe(1);
    expect(events.filter(({ type }) => type === 'fault')).toMatchObject([
      { code: 'epoch-out-of-reach' },
    ]);
  });

  it('B5: a joining tab queues only once', async () => {
    const { sim } = await led({ nodes: 1 });
    expect(sim.trace().match(/holds doyen\/sim\/next/g)).toHaveLength(1);
  });

  it('B8: a tab that leaves before its lock is granted releases it', async () => {
    const sim = simulate({ seed: 1, engine: 'tabs', nodes: 1 });
    sim.leave('n1');
    await sim.run(1_000);
    expect(sim.browser.manager.snapshot().held).toEqual([]);
  });

  it("B8: only the successor waits on the leader's locks, and only on the leader lock", async () => {
    const { sim, leader } = await led({ nodes: 4 });
    const awaited = () => {
      const { held = [], pending = [] } = sim.browser.manager.snapshot();
      const holder = held.find(({ name }) => name === 'doyen/sim/leader')?.clientId;
      const locks = held.filter(({ clientId }) => clientId === holder).map(({ name }) => name);
      return pending.map(({ name }) => name).filter((name) => locks.includes(name));
    };
    expect(awaited()).toEqual(['doyen/sim/leader']);
    sim.crash(leader);
    await sim.run(3_000);
    expect(awaited()).toEqual(['doyen/sim/leader']);
  });

  it('B5: followers learn of a new leader before they receive its first message', async () => {
    const { sim, leader } = await led({ nodes: 3 });
    const others = sim.ids.filter((id) => id !== leader);
    const heard: [string, string | undefined][] = [];
    for (const id of others) {
      const { leadership } = sim.node(id);
      const channel = sim.node(id).channel('work');
      channel.addEventListener('message', ({ from }) =>
        heard.push([from.id, leadership.current?.id]),
      );
      void leadership.lead((term) => void term.channel('work').broadcast(new Uint8Array(1)));
    }
    sim.crash(leader);
    await sim.run(1_000);
    const next = others.find((id) => sim.node(id).leadership.isSelf);
    expect(heard).toEqual([[next, next]]);
  });

  it('B2d: the last message of a tab that leaves arrives, although its lock is released first', async () => {
    for (const seed of fixedSeeds(30)) {
      const { sim, leader } = await led({ seed, nodes: 2 });
      const [follower = ''] = sim.ids.filter((id) => id !== leader);
      const heard = vi.fn();
      sim.node(leader).channel('edits').addEventListener('message', heard);
      sim.node(follower).channel('edits').send(leader, new Uint8Array(1));
      sim.leave(follower);
      await sim.run(1_000);
      expect(heard, `seed ${seed}`).toHaveBeenCalledOnce();
    }
  });

  it('B8: a crashed leader is removed even if there is no other candidate', async () => {
    const { sim, leader } = await led({ nodes: 2 });
    const [other = ''] = sim.ids.filter((id) => id !== leader);
    const { leadership, members } = sim.node(other);
    expect(members).toHaveLength(2);
    leadership.setCandidacy(false);
    await sim.run(1_000);
    sim.crash(leader);
    const isAlone = () => sim.node(other).members.length === 1;
    expect(await sim.runUntil(isAlone)).toBeLessThan(2_000);
  });

  it('B5: a leader that leaves as soon as it is elected is replaced immediately', async () => {
    const { sim, leader } = await led({ nodes: 3 });
    const others = sim.ids.filter((id) => id !== leader);
    for (const id of others) {
      const { leadership } = sim.node(id);
      leadership.addEventListener('change', () => leadership.isSelf && sim.leave(id));
    }
    sim.leave(leader);
    await sim.run(500);
    expect(sim.running).toEqual([]);
    expect(sim.browser.manager.snapshot().held).toEqual([]);
  });

  it('E5: a tab reports its leadership even if its work gives it up immediately', async () => {
    const { sim, leader } = await led({ nodes: 2 });
    const [next = ''] = sim.ids.filter((id) => id !== leader);
    const { leadership, events } = sim.node(next);
    void leadership.lead(() => leadership.setCandidacy(false));
    sim.leave(leader);
    await sim.run(500);
    const leaders = events.filter(({ type }) => type === 'change').map((event) => event.leader);
    expect(leaders.slice(-2)).toEqual([next, null]);
  });

  it.each(['the answer', 'another callback'])(
    'Q7: a lock query answered before the leader hung does not confirm leadership, if %s runs first',
    async (first) => {
      const { sim, leader } = await led({ nodes: 2, latencyMs: [10, 10] });
      const confirmed = sim.node(leader).engine.confirm();
      // The browser has responded, but the page has not received the response yet.
      await sim.run(15);
      sim.pause(leader);
      await sim.run(10_000);
      expect(sim.ids.some((id) => id !== leader && sim.node(id).leadership.isSelf)).toBe(true);
      sim.resume(leader);
      if (first === 'another callback') sim.node(leader).engine.keepAlive();
      await sim.run(100);
      expect(await confirmed).toBe(false);
    },
  );

  it('B7: a tab resuming from a stall does not displace a healthy leader', async () => {
    for (let seed = 1; seed <= 5; seed += 1) {
      const { sim, leader } = await led({ seed, nodes: 3, latencyMs: [30, 60] });
      const [next = '', last = ''] = sim.ids.filter((id) => id !== leader);
      // Crash the tab that is next in line, so that the other takes its place while paused.
      const idle = sim.trace().includes(`${next}  holds doyen/sim/next`) ? last : next;
      sim.pause(idle);
      sim.crash(idle === last ? next : last);
      await sim.run(6_000);
      sim.resume(idle);
      await sim.run(6_000);
      expect([seed, sim.node(leader).leadership.epoch]).toEqual([seed, 1]);
      expect(sim.node(leader).events.filter(({ type }) => type === 'fault')).toEqual([]);
    }
  });
});
