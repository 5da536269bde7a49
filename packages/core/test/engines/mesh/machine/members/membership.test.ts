import { describe, expect, it } from 'vitest';
import { fixedSeeds } from '../../../../../../../test-support/fault-schedules/schedule-count.ts';
import {
  cluster,
  eventsOf,
  follows,
  knowsAll,
  settled,
} from '../../../../../../../test-support/simulated-cluster.ts';

describe('identity', () => {
  it('M1: a restart under the same id emits one leave and one join', async () => {
    const sim = await settled();
    const at = sim.now;
    const old = sim.node('n3').instance;
    sim.restart('n3');
    await sim.runUntil(() => knowsAll(sim));
    await sim.run(30_000);
    const seen = sim.node('n1').events.filter((e) => e.at >= at && e.type.startsWith('member'));
    expect(seen.map(({ type, member, reason }) => [type, member, reason])).toEqual([
      ['memberleave', 'n3', 'replaced'],
      ['memberjoin', 'n3', undefined],
    ]);
    expect(sim.node('n3').instance).not.toBe(old);
  });

  it("M1: a restarted leader does not inherit its previous instance's term", async () => {
    const sim = await settled();
    const { epoch } = sim.node('n1').leadership;
    sim.restart('n1');
    await sim.runUntil(() => knowsAll(sim) && follows(sim, 'n2'));
    expect(sim.node('n1').leadership.epoch).toBe(epoch + 1);
  });

  it('M1: every member appears exactly once after a mass restart', async () => {
    const sim = await settled({ nodes: 5 });
    for (const id of ['n2', 'n3', 'n4', 'n5']) sim.restart(id);
    await sim.runUntil(() => knowsAll(sim), { withinMs: 30_000 });
    await sim.run(30_000);
    expect(knowsAll(sim)).toBe(true);
  });
});

describe('links and members', () => {
  it('M4: a dead link between two live nodes changes neither the roster nor the leader', async () => {
    const sim = await settled({ nodes: 4 });
    const at = sim.now;
    sim.net.cut('n1', 'n3');
    await sim.runUntil(
      () => sim.node('n1').members.find(({ id }) => id === 'n3')?.link === 'relayed',
    );
    await sim.run(120_000);
    for (const id of sim.ids) {
      expect(eventsOf(sim, id, 'memberleave', at)).toEqual([]);
      expect(eventsOf(sim, id, 'change', at)).toEqual([]);
    }
    sim.net.join('n1', 'n3');
    await sim.runUntil(
      () => sim.node('n1').members.find(({ id }) => id === 'n3')?.link === 'direct',
    );
  });

  it('M4: relayed channel messages of any size arrive once and in order', async () => {
    const sim = await settled();
    sim.net.cut('n1', 'n3');
    await sim.runUntil(
      () => sim.node('n1').members.find(({ id }) => id === 'n3')?.link === 'relayed',
    );
    const got: Uint8Array[] = [];
    sim
      .node('n3')
      .channel('work')
      .addEventListener('message', ({ data }) => got.push(data));
    const sent = Array.from({ length: 20 }, (_, i) => new Uint8Array(i % 2 ? 1 : 20_000).fill(i));
    for (const data of sent) sim.node('n1').channel('work').send('n3', data);
    await sim.run(2000);
    expect(got).toEqual(sent);
  });

  it('M4: a message sent from a memberalive listener arrives exactly once', async () => {
    for (const seed of fixedSeeds(24)) {
      const sim = await settled({ nodes: 3, seed });
      const got: string[] = [];
      sim
        .node('n3')
        .channel('work')
        .addEventListener('message', ({ from }) => got.push(from.id));
      for (const id of ['n1', 'n2']) {
        const node = sim.node(id);
        node.addEventListener('memberalive', ({ member }) => {
          node.channel('work').send(member.id, Uint8Array.of(1));
        });
      }
      sim.pause('n3');
      await sim.run(6000);
      sim.resume('n3');
      await sim.run(2000);
      expect(got.sort(), `seed ${seed}`).toEqual(['n1', 'n2']);
    }
  });

  it('M4: a one-way link shows as relayed on both ends', async () => {
    const sim = await settled({ nodes: 4 });
    sim.net.cut('n2', 'n3', { oneWay: true });
    const linkOf = (node: string, member: string) =>
      sim.node(node).members.find(({ id }) => id === member)?.link;
    await sim.runUntil(() => linkOf('n2', 'n3') === 'relayed' && linkOf('n3', 'n2') === 'relayed', {
      withinMs: 5000,
    });
    await sim.run(60_000);
    expect(knowsAll(sim)).toBe(true);
  });

  it('M4: a chain of nodes is one cluster', async () => {
    const sim = await settled({ nodes: 5 });
    for (const [a, b] of [
      ['n1', 'n3'],
      ['n1', 'n4'],
      ['n1', 'n5'],
      ['n2', 'n4'],
      ['n2', 'n5'],
      ['n3', 'n5'],
    ] as const) {
      sim.net.cut(a, b);
    }
    const at = sim.now;
    await sim.run(120_000);
    expect(knowsAll(sim) && follows(sim, 'n1')).toBe(true);
    expect(eventsOf(sim, 'n5', 'memberleave', at)).toEqual([]);
  });
});

describe('suspicion', () => {
  it('M5, M16: a crashed leader loses leadership in seconds and membership after the window', async () => {
    const sim = await settled({ nodes: 5 });
    sim.crash('n1');
    const failover = await sim.runUntil(() => follows(sim, 'n2'));
    expect(failover).toBeLessThan(5000);
    expect(sim.node('n2').members.find(({ id }) => id === 'n1')?.status).toBe('suspect');
    const rest = await sim.runUntil(() => knowsAll(sim));
    expect(failover + rest).toBeGreaterThan(20_000);
    expect(eventsOf(sim, 'n2', 'memberleave').map(({ reason }) => reason)).toEqual(['evicted']);
  });

  it('M16: the survivor of two nodes leads within eight seconds without corroboration', async () => {
    const sim = await settled({ nodes: 2 });
    sim.crash('n1');
    const elapsed = await sim.runUntil(() => sim.node('n2').leadership.isSelf);
    expect(elapsed).toBeLessThan(8000);
    expect(elapsed).toBeGreaterThan(5000);
  });

  it('M5: a member that is silent for less than the suspicion window is not evicted', async () => {
    const sim = await settled({ nodes: 4 });
    sim.pause('n3');
    await sim.run(18_000);
    sim.resume('n3');
    await sim.runUntil(() => knowsAll(sim));
    await sim.run(60_000);
    for (const id of sim.ids) expect(eventsOf(sim, id, 'memberleave')).toEqual([]);
  });

  it('M5: proof of death evicts immediately', async () => {
    const sim = await settled();
    sim.crash('n1');
    sim.proof('n1');
    const elapsed = await sim.runUntil(() => follows(sim, 'n2', ['n2', 'n3']));
    expect(elapsed).toBeLessThan(200);
    expect(eventsOf(sim, 'n2', 'memberleave').map(({ reason }) => reason)).toEqual(['gone']);
  });

  it('M6: a suspect that responds becomes alive with a new incarnation', async () => {
    const sim = await settled({ nodes: 4 });
    const before = sim.node('n1').members.find(({ id }) => id === 'n3')?.incarnation ?? 0;
    sim.pause('n3');
    await sim.runUntil(() => eventsOf(sim, 'n1', 'membersuspect').length > 0);
    sim.resume('n3');
    await sim.runUntil(() => eventsOf(sim, 'n1', 'memberalive').length > 0);
    await sim.run(2000);
    const after = sim.node('n1').members.find(({ id }) => id === 'n3');
    expect(after?.status).toBe('alive');
    expect(after?.incarnation).toBeGreaterThan(before);
  });
});

describe('leaving and rejoining', () => {
  it('M7: a leave is announced before any link closes and needs no suspicion', async () => {
    const sim = await settled({ nodes: 4 });
    sim.leave('n3');
    const elapsed = await sim.runUntil(() => knowsAll(sim, ['n1', 'n2', 'n4']));
    expect(elapsed).toBeLessThan(100);
    for (const id of ['n1', 'n2', 'n4']) {
      expect(eventsOf(sim, id, 'membersuspect')).toEqual([]);
      expect(eventsOf(sim, id, 'memberleave').map(({ reason }) => reason)).toEqual(['leave']);
    }
  });

  it('M7: leaving takes at most a second on a lossy network', async () => {
    const sim = await settled({ nodes: 4 });
    sim.net.loss(0.5);
    sim.leave('n3');
    const elapsed = await sim.runUntil(() => sim.node('n3').state === 'left');
    expect(elapsed).toBeLessThanOrEqual(1100);
  });

  it('M7: late messages do not revive a member that left', async () => {
    const sim = await settled({ nodes: 4 });
    sim.net.reorder(0.3);
    sim.net.duplicate(0.3);
    sim.leave('n3');
    await sim.run(60_000);
    expect(eventsOf(sim, 'n1', 'memberjoin').filter(({ member }) => member === 'n3')).toHaveLength(
      1,
    );
  });

  it.each([5000, 60_000, 1_800_000])(
    'M8: the cluster recovers automatically from a %d ms partition',
    async (ms) => {
      const sim = await settled({ nodes: 5 });
      sim.net.partition([
        ['n1', 'n2'],
        ['n3', 'n4', 'n5'],
      ]);
      await sim.run(ms);
      // If the larger side has elected a leader in the meantime, that leader wins the merge.
      const { current } = sim.node('n5').leadership;
      sim.net.heal();
      const elapsed = await sim.runUntil(() => knowsAll(sim) && follows(sim, current?.id ?? ''), {
        withinMs: 30_000,
      });
      expect(elapsed).toBeLessThan(15_000);
    },
  );

  it('M8: two nodes reconnect after a 30-minute partition', async () => {
    const sim = await settled({ nodes: 2 });
    sim.net.partition([['n1'], ['n2']]);
    await sim.run(1_800_000);
    expect(sim.node('n2').leadership.isSelf).toBe(true);
    sim.net.heal();
    const elapsed = await sim.runUntil(() => knowsAll(sim) && follows(sim, 'n1'));
    expect(elapsed).toBeLessThan(15_000);
  });
});

describe('local pauses', () => {
  it('M9: a node that slept past the window neither suspects nor evicts members on waking', async () => {
    const sim = await settled({ nodes: 5 });
    sim.pause('n4');
    await sim.run(90_000);
    const at = sim.now;
    sim.resume('n4');
    await sim.run(30_000);
    expect(eventsOf(sim, 'n4', 'membersuspect', at)).toEqual([]);
    expect(eventsOf(sim, 'n4', 'memberleave', at)).toEqual([]);
    expect(knowsAll(sim) && follows(sim, 'n1')).toBe(true);
  });

  it.each([
    ['at the end', 100],
    ['in the middle', 700],
  ])(
    'M9: queued messages are processed before an eviction that falls due %s of a short pause',
    async (_when, lateMs) => {
      // With this seed, all nodes suspect n1 at about the same time.
      const sim = await settled({ nodes: 5, seed: 5 });
      const at = sim.now;
      sim.pause('n1');
      await sim.runUntil(() => eventsOf(sim, 'n5', 'membersuspect', at).length > 0);
      await sim.run(20_000 + lateMs - 1400);
      sim.pause('n5');
      sim.resume('n1');
      await sim.run(1400);
      sim.resume('n5');
      await sim.run(30_000);
      for (const id of sim.ids) expect(eventsOf(sim, id, 'memberleave', at)).toEqual([]);
    },
  );

  it('M15: wall clock jumps cause no eviction or leader change', async () => {
    const sim = await settled({ nodes: 4 });
    const at = sim.now;
    for (const jumpMs of [10_000, -10_000, 300_000, -300_000]) {
      sim.clock('n2', { jumpMs });
      await sim.run(30_000);
    }
    for (const id of sim.ids) {
      expect(eventsOf(sim, id, 'memberleave', at)).toEqual([]);
      expect(eventsOf(sim, id, 'change', at)).toEqual([]);
    }
  });

  it.each([1000, 60_000])(
    'M9, M12: a tab throttled to one timer per %d ms stays alive',
    async (ms) => {
      const sim = await settled({ nodes: 4 });
      const at = sim.now;
      sim.throttle('n3', ms);
      await sim.run(600_000);
      for (const id of ['n1', 'n2', 'n4']) {
        expect(eventsOf(sim, id, 'memberleave', at)).toEqual([]);
        expect(eventsOf(sim, id, 'membersuspect', at)).toEqual([]);
      }
      expect(eventsOf(sim, 'n3', 'memberleave', at)).toEqual([]);
    },
  );

  it('M9: a throttled leader keeps leading', async () => {
    const sim = await settled({ nodes: 4 });
    const at = sim.now;
    sim.throttle('n1', 1000);
    await sim.run(300_000);
    expect(eventsOf(sim, 'n2', 'change', at)).toEqual([]);
  });

  it('M3, M5: 5% packet loss causes no eviction or leader change', async () => {
    const sim = cluster({ nodes: 6 });
    sim.net.loss(0.05);
    await sim.runUntil(() => knowsAll(sim) && follows(sim, 'n1'));
    await sim.run(1000);
    const at = sim.now;
    await sim.run(600_000);
    for (const id of sim.ids) {
      expect(eventsOf(sim, id, 'memberleave', at)).toEqual([]);
      expect(eventsOf(sim, id, 'change', at)).toEqual([]);
    }
  });

  it('M10: a node that suddenly loses most links reports isolation and suspects nobody', async () => {
    const sim = await settled({ nodes: 6 });
    const at = sim.now;
    sim.net.partition([['n6'], ['n1', 'n2', 'n3', 'n4', 'n5']]);
    await sim.runUntil(() => sim.node('n6').state === 'isolated', { withinMs: 5000 });
    await sim.run(10_000);
    expect(sim.node('n6').leadership.current?.id).toBe('n1');
    sim.net.heal();
    await sim.runUntil(() => sim.node('n6').state === 'joined' && knowsAll(sim));
    for (const id of sim.ids) {
      expect(eventsOf(sim, id, 'memberleave', at)).toEqual([]);
      expect(eventsOf(sim, id, 'change', at)).toEqual([]);
    }
  });

  it('M10: isolation delays eviction but does not prevent it', async () => {
    const sim = await settled({ nodes: 6 });
    for (const id of ['n1', 'n2', 'n3', 'n4']) sim.crash(id);
    await sim.runUntil(() => sim.node('n5').state === 'isolated', { withinMs: 5000 });
    const elapsed = await sim.runUntil(() => knowsAll(sim) && follows(sim, 'n5'));
    expect(elapsed).toBeLessThan(30_000);
    expect(sim.node('n6').state).toBe('joined');
  });
});

describe('scale', () => {
  it('M13: digests reconcile diverging rosters', async () => {
    const sim = await settled({ nodes: 20 }, 'n1');
    sim.net.loss(0.3);
    sim.add('late');
    for (const id of ['n4', 'n9']) sim.leave(id);
    await sim.run(3000);
    sim.net.loss(0);
    await sim.runUntil(() => knowsAll(sim), { withinMs: 60_000 });
  });
});

describe('hidden tabs', () => {
  it.each([1, 2, 3])(
    'M5: tabs throttled to one timer a second fail over in time, seed %d',
    async (seed) => {
      const sim = await settled({ nodes: 5, seed });
      for (const id of sim.ids) sim.throttle(id, 1000);
      await sim.run(60_000);
      sim.crash('n1');
      const elapsed = await sim.runUntil(() => follows(sim, 'n2'));
      expect(elapsed).toBeLessThan(8000);
    },
  );

  it.each([
    { hasTimerWorker: true, isPrompt: true },
    { hasTimerWorker: false, isPrompt: false },
  ])(
    'B3: with hasTimerWorker: $hasTimerWorker, a prompt failover among throttled tabs is $isPrompt',
    async ({ hasTimerWorker, isPrompt }) => {
      const sim = await settled();
      for (const id of sim.ids) sim.throttle(id, 60_000, { hasTimerWorker });
      await sim.run(601_000);
      const leader = sim.node('n3').leadership.current?.id ?? '';
      sim.crash(leader);
      await sim.run(5000);
      expect(sim.running.some((id) => follows(sim, id))).toBe(isPrompt);
    },
  );
});

describe('stalls under timer throttling', () => {
  it('M19: a throttled tab that stalls evicts no member that sent messages meanwhile', async () => {
    const sim = await settled({ nodes: 5 });
    sim.throttle('n5', 60_000);
    await sim.run(400_000);
    sim.pause('n2');
    await sim.run(15_000);
    sim.pause('n5');
    sim.resume('n2');
    const at = sim.now;
    await sim.run(40_000);
    sim.resume('n5');
    await sim.run(200_000);
    // The others may evict n5, which was silent for longer than the window.
    expect(eventsOf(sim, 'n5', 'memberleave', at)).toEqual([]);
    const left = sim.ids.flatMap((id) => eventsOf(sim, id, 'memberleave', at));
    expect(left.filter(({ member }) => member !== 'n5')).toEqual([]);
  });

  it('E8, M9: a throttled leader does not mistake frequent stalls for throttling', async () => {
    const sim = await settled({ nodes: 4 });
    // No other member is eligible, so n1 keeps its term after a stall.
    for (const id of ['n2', 'n3', 'n4']) sim.node(id).leadership.setCandidacy(false);
    sim.throttle('n1', 60_000);
    for (let minute = 0; minute < 6; minute++) {
      sim.pause('n1');
      await sim.run(15_000);
      sim.resume('n1');
      await sim.run(45_000);
    }
    expect(sim.node('n1').leadership.isSelf).toBe(true);
    sim.pause('n1');
    await sim.run(10_000);
    expect(sim.node('n1').leadership.isSelf).toBe(false);
  });

  it('E8, M9: a throttled leader does not report leadership after a stall', async () => {
    const sim = await settled({ nodes: 4 });
    sim.throttle('n1', 60_000);
    await sim.run(400_000);
    expect(sim.node('n1').leadership.isSelf).toBe(true);
    sim.pause('n1');
    await sim.run(3000);
    expect(sim.node('n1').leadership.isSelf).toBe(false);
  });

  it('M19: the leader and roster are stable when all tabs are throttled to one timer a minute', async () => {
    const sim = await settled({ nodes: 4 });
    const at = sim.now;
    for (const id of sim.ids) sim.throttle(id, 60_000);
    await sim.run(1_800_000);
    for (const id of sim.ids) expect(eventsOf(sim, id, 'memberleave', at)).toEqual([]);
    // The first gaps look like stalls. Once throttling is detected, the cluster is stable.
    const late = sim.now;
    await sim.run(1_800_000);
    for (const id of sim.ids) expect(eventsOf(sim, id, 'change', late)).toEqual([]);
    sim.crash(sim.node('n4').leadership.current?.id ?? '');
    await sim.runUntil(() => sim.running.some((id) => follows(sim, id)), { withinMs: 600_000 });
  });
});

describe('waking among suspects', () => {
  it('M9: a node that wakes among suspects learns who leads before claiming', async () => {
    const sim = await settled({ nodes: 4 });
    sim.net.partition([['n2'], ['n1', 'n3', 'n4']]);
    await sim.runUntil(() =>
      sim.node('n2').members.every(({ id, status }) => id === 'n2' || status === 'suspect'),
    );
    sim.pause('n2');
    sim.net.heal();
    sim.leave('n1');
    await sim.runUntil(() => follows(sim, 'n3', ['n3', 'n4']));
    await sim.run(5000);
    const { epoch } = sim.node('n3').leadership;
    const at = sim.now;
    sim.resume('n2');
    await sim.runUntil(() => follows(sim, 'n3'));
    await sim.run(5000);
    const seen = eventsOf(sim, 'n2', 'change', at).filter(({ leader }) => leader !== null);
    expect(seen.map((change) => [change.leader, change.epoch])).toEqual([['n3', epoch]]);
  });
});
