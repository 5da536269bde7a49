import { describe, expect, it } from 'vitest';
import {
  cluster,
  eventsOf,
  follows,
  knowsAll,
  settled,
} from '../../../../../../../test-support/simulated-cluster.ts';
import { highestId } from '../../../../../src/engines/mesh/machine/election/strategy.ts';

describe('winner', () => {
  it('E1: the smallest non-zero startedAt leads, zero counts as youngest', async () => {
    const nodes = [
      { id: 'a', startedAt: 0 },
      { id: 'b', startedAt: 30 },
      { id: 'c', startedAt: 20 },
    ];
    const sim = await settled({ nodes }, 'c');
    sim.crash('c');
    await sim.runUntil(() => follows(sim, 'b'));
    sim.crash('b');
    await sim.runUntil(() => follows(sim, 'a'));
  });

  it('E1: the lowest id breaks a startedAt tie', async () => {
    const nodes = ['z', 'm', 'Z'].map((id) => ({ id, startedAt: 7 }));
    await settled({ nodes }, 'Z');
  });

  it('E1: highestId compares ids by code units', async () => {
    await settled({ nodes: ['a', 'Z', 'é', 'b'], election: () => highestId() }, 'é');
  });

  it('E1: a suspect can keep leadership but cannot gain it', async () => {
    const sim = await settled({ nodes: 4 });
    sim.crash('n2');
    await sim.runUntil(() => eventsOf(sim, 'n3', 'membersuspect').length > 0);
    sim.leave('n1');
    await sim.runUntil(() => follows(sim, 'n3', ['n3', 'n4']), { withinMs: 1000 });
  });
});

describe('a newcomer', () => {
  it('E2: is the youngest member of a cluster with a leader, regardless of its clock', async () => {
    const sim = await settled();
    sim.add('n0', { clock: { jumpMs: -3_600_000 } });
    await sim.runUntil(() => knowsAll(sim) && follows(sim, 'n1'));
    for (const next of ['n2', 'n3', 'n0']) {
      sim.crash(sim.running.find((id) => sim.node(id).leadership.isSelf) ?? '');
      await sim.runUntil(() => follows(sim, next));
    }
  });

  it('E2: initial members keep their order, however late the first claim arrives', async () => {
    const sim = await settled({ nodes: 5, startSpreadMs: 0, latencyMs: [5, 200] });
    for (const next of ['n2', 'n3', 'n4', 'n5']) {
      sim.crash(sim.running[0] ?? '');
      await sim.runUntil(() => follows(sim, next));
    }
  });
});

describe('claims', () => {
  it('E3: only the winner claims, one above the highest epoch ever seen', async () => {
    const sim = await settled({ nodes: 5 });
    const before = sim.node('n1').leadership.epoch;
    sim.crash('n1');
    await sim.runUntil(() => follows(sim, 'n2'));
    expect(sim.node('n2').leadership.epoch).toBe(before + 1);
    for (const id of ['n3', 'n4', 'n5']) expect(sim.node(id).leadership.isSelf).toBe(false);
  });

  it('E4: every change of leader comes with a higher epoch on every node', async () => {
    const sim = await settled({ nodes: 4 });
    for (const leader of ['n1', 'n2', 'n3']) {
      sim.leave(leader);
      await sim.runUntil(() => sim.running.length > 0 && !sim.running.includes(leader));
      await sim.runUntil(() => follows(sim, sim.running[0] ?? ''));
    }
    const epochs = eventsOf(sim, 'n4', 'change').flatMap((e) => (e.leader ? [e.epoch ?? 0] : []));
    expect(epochs).toEqual([...epochs].sort((a, b) => a - b));
    expect(new Set(epochs).size).toBe(epochs.length);
  });

  it('E5: between leaders, current is null and isSelf is false on every node', async () => {
    const sim = await settled();
    sim.crash('n1');
    await sim.runUntil(() => sim.node('n3').leadership.current === null);
    expect(sim.running.some((id) => sim.node(id).leadership.isSelf)).toBe(false);
    await sim.runUntil(() => follows(sim, 'n2'));
    const leaders = eventsOf(sim, 'n3', 'change').map(({ leader }) => leader);
    expect(leaders.slice(-2)).toEqual([null, 'n2']);
  });
});

describe('two leaders of one epoch', () => {
  it('E6: the strategy decides, at a higher epoch', async () => {
    const sim = cluster({ nodes: 4 });
    sim.net.partition([
      ['n1', 'n2'],
      ['n3', 'n4'],
    ]);
    await sim.runUntil(() => follows(sim, 'n1', ['n1', 'n2']) && follows(sim, 'n3', ['n3', 'n4']));
    expect(sim.node('n1').leadership.epoch).toBe(sim.node('n3').leadership.epoch);
    await sim.run(3000);
    sim.net.heal();
    await sim.runUntil(() => follows(sim, 'n1'), { withinMs: 20_000 });
    expect(sim.node('n1').leadership.epoch).toBeGreaterThan(1);
    await sim.run(30_000);
    expect(follows(sim, 'n1')).toBe(true);
  });

  it('E6: a leader with a follower beats one without', async () => {
    const sim = cluster({ nodes: ['n2', 'n3', { id: 'n1', startedAt: 3 }] });
    sim.net.partition([['n2', 'n3'], ['n1']]);
    await sim.runUntil(() => sim.node('n1').leadership.isSelf && follows(sim, 'n2', ['n2', 'n3']));
    await sim.run(3000);
    sim.net.heal();
    await sim.runUntil(() => knowsAll(sim) && follows(sim, 'n2'), { withinMs: 20_000 });
    await sim.run(10_000);
    expect(follows(sim, 'n2')).toBe(true);
  });
});

describe('two claims of one epoch with no eligible member', () => {
  it('E6: traffic soon returns to its idle level', async () => {
    const sim = cluster({ nodes: 6 });
    const halves = [
      ['n1', 'n2', 'n3'],
      ['n4', 'n5', 'n6'],
    ];
    sim.net.partition(halves);
    await sim.runUntil(() => follows(sim, 'n1', halves[0]) && follows(sim, 'n4', halves[1]));
    for (const id of sim.ids) sim.node(id).leadership.setCandidacy(false);
    sim.net.heal();
    await sim.runUntil(() => knowsAll(sim));
    await sim.run(20_000);
    const sent = () => sim.ids.reduce((sum, id) => sum + sim.stats(id).messagesSent, 0);
    const before = sent();
    await sim.run(20_000);
    // Each of the 30 ordered pairs exchanges one ping and one pong per second.
    expect(sent() - before).toBeLessThan(1_210);
  });
});

describe('preemption and loss', () => {
  it('E7: under oldestNode(), an older newcomer does not preempt a live leader', async () => {
    const sim = await settled();
    const { epoch } = sim.node('n1').leadership;
    sim.add('n0', { startedAt: 5 });
    await sim.runUntil(() => knowsAll(sim) && follows(sim, 'n1'));
    await sim.run(30_000);
    expect([follows(sim, 'n1'), sim.node('n1').leadership.epoch]).toEqual([true, epoch]);
  });

  it('E7: under highestId(), a higher id preempts a live leader at a higher epoch', async () => {
    const sim = await settled({ nodes: ['b', 'c'], election: () => highestId() }, 'c');
    const { epoch } = sim.node('c').leadership;
    sim.add('d');
    await sim.runUntil(() => follows(sim, 'd'));
    expect(sim.node('b').leadership.epoch).toBe(epoch + 1);
  });

  it('E7: a graceful leave costs one message delay', async () => {
    const sim = await settled();
    sim.leave('n1');
    const elapsed = await sim.runUntil(() => follows(sim, 'n2', ['n2', 'n3']));
    expect(elapsed).toBeLessThan(100);
  });

  it('E8: a paused leader wakes with its term ended and does not report leadership', async () => {
    const sim = await settled();
    let reason: unknown;
    let isSelfAtAbort: boolean | undefined;
    const { leadership } = sim.node('n1');
    const work = leadership.lead(async (term) => {
      term.signal.addEventListener('abort', () => {
        reason ??= term.signal.reason;
        isSelfAtAbort ??= leadership.isSelf || term.isValid();
      });
      await sim.sleep(1e9, { signal: term.signal });
    });
    work.catch(() => undefined);
    await sim.run(100);
    sim.pause('n1');
    await sim.runUntil(() => follows(sim, 'n2', ['n2', 'n3']));
    expect(leadership.isSelf).toBe(false);
    sim.resume('n1');
    await sim.runUntil(() => follows(sim, 'n2'));
    expect(reason).toMatchObject({ name: 'DoyenError', code: 'stalled' });
    expect(isSelfAtAbort).toBe(false);
  });

  it('E15: after a short stall, isSelf is false for one round and the term continues', async () => {
    const sim = await settled();
    const { epoch } = sim.node('n1').leadership;
    // The stall must exceed two heartbeats but not minLeaderSuspicionMs, so raise the latter.
    const patient = await settled({ detection: { minLeaderSuspicionMs: 4000 } });
    patient.pause('n1');
    await patient.run(2500);
    expect(patient.node('n1').leadership.isSelf).toBe(false);
    patient.resume('n1');
    await patient.runUntil(() => patient.node('n1').leadership.isSelf);
    await patient.run(10_000);
    expect(patient.node('n1').leadership.epoch).toBe(epoch);
    expect(eventsOf(patient, 'n1', 'change')).toHaveLength(1);
  });

  it('E8: a frozen leader hands over immediately and thaws as a follower', async () => {
    const sim = await settled();
    sim.freeze('n1');
    const elapsed = await sim.runUntil(() => follows(sim, 'n2', ['n2', 'n3']));
    expect(elapsed).toBeLessThan(500);
    await sim.run(8000);
    sim.thaw('n1');
    await sim.runUntil(() => follows(sim, 'n2'));
    await sim.run(5000);
    expect(follows(sim, 'n2')).toBe(true);
  });

  it.each([300, 1000, 1900])(
    'E8: a leader frozen for %d ms does not reclaim leadership',
    async (ms) => {
      const sim = await settled();
      sim.freeze('n1');
      await sim.run(ms);
      expect(follows(sim, 'n2', ['n2', 'n3'])).toBe(true);
      const { epoch } = sim.node('n2').leadership;
      sim.thaw('n1');
      await sim.run(8000);
      expect(follows(sim, 'n2')).toBe(true);
      expect(sim.node('n1').leadership.epoch).toBe(epoch);
    },
  );

  it('E9: a pause does not use up the time in which a newcomer looks for others', async () => {
    const sim = await settled();
    const newcomer = sim.add('n4');
    for (const id of ['n1', 'n2', 'n3']) sim.net.cut('n4', id);
    sim.pause('n4');
    await sim.run(15_000);
    sim.resume('n4');
    expect(await sim.runUntil(() => newcomer.state !== 'joining')).toBeCloseTo(3000, -2);
  });

  it('E9: a lone node leads immediately when discovery finds no peers', async () => {
    const sim = cluster({ nodes: 1 });
    const elapsed = await sim.runUntil(() => sim.node('n1').leadership.isSelf);
    expect(elapsed).toBeLessThan(50);
    expect(sim.node('n1').leadership.epoch).toBe(1);
  });

  it('E10: with a stable roster no leadership event ever fires', async () => {
    const sim = await settled({ nodes: 6 });
    sim.net.loss(0.02);
    const at = sim.now;
    await sim.run(300_000);
    for (const id of sim.ids) expect(eventsOf(sim, id, 'change', at)).toEqual([]);
  });

  it("E14: minEpoch keeps a restarted cluster above its fences' high-water marks", async () => {
    const sim = await settled({ minEpoch: async () => 41 });
    expect(sim.node('n2').leadership.epoch).toBe(42);
  });

  it('E12: newcomers with a different election wait until existing members leave', async () => {
    const sim = await settled();
    for (const id of ['m1', 'm2']) sim.add(id, { election: () => highestId() });
    await sim.run(30_000);
    expect(follows(sim, 'n1', ['n1', 'n2', 'n3'])).toBe(true);
    for (const id of ['m1', 'm2']) {
      expect(sim.node(id).leadership.current).toBeNull();
      expect(sim.node(id).members.map((member) => member.id)).toEqual(['m1', 'm2']);
    }
    for (const id of ['n1', 'n2', 'n3']) sim.leave(id);
    await sim.runUntil(() => follows(sim, 'm2', ['m1', 'm2']), { withinMs: 5000 });
  });

  it('E12: the smaller side yields leadership, whichever started first', async () => {
    const sim = await settled({ nodes: 2 });
    for (const id of ['m1', 'm2', 'm3']) sim.add(id, { election: () => highestId() });
    await sim.runUntil(() => follows(sim, 'm3', ['m1', 'm2', 'm3']), { withinMs: 20_000 });
    await sim.run(5000);
    for (const id of ['n1', 'n2']) expect(sim.node(id).leadership.current).toBeNull();
  });

  it('E12: of two lone leaders with different elections, one yields after a heartbeat', async () => {
    const sim = cluster({ nodes: ['a', { id: 'b', election: () => highestId() }] });
    sim.net.partition([['a'], ['b']]);
    await sim.run(10_000);
    expect(['a', 'b'].filter((id) => sim.node(id).leadership.isSelf)).toHaveLength(2);
    sim.net.heal();
    await sim.run(10_000);
    expect(['a', 'b'].filter((id) => sim.node(id).leadership.isSelf)).toHaveLength(1);
  });

  it('E13: after a resignation, another node takes over and keeps leading', async () => {
    const sim = await settled();
    await sim.node('n1').leadership.resign();
    await sim.runUntil(() => follows(sim, 'n2'));
    await sim.run(30_000);
    expect(follows(sim, 'n2')).toBe(true);
    // n1 has given up leadership before and n3 has not, so n3 ranks higher.
    sim.crash('n2');
    await sim.runUntil(() => follows(sim, 'n3', ['n1', 'n3']));
    sim.crash('n3');
    await sim.runUntil(() => follows(sim, 'n1'));
  });

  it('E13: a lone node leads again ten seconds after resigning', async () => {
    const sim = cluster({ nodes: 1 });
    await sim.runUntil(() => sim.node('n1').leadership.isSelf);
    await sim.node('n1').leadership.resign();
    await sim.run(9000);
    expect(sim.node('n1').leadership.isSelf).toBe(false);
    await sim.run(2000);
    expect(sim.node('n1').leadership.isSelf).toBe(true);
    expect(sim.node('n1').leadership.epoch).toBe(2);
  });

  it('E13: the previous leader does not reclaim leadership after a transfer', async () => {
    const sim = await settled();
    const transfer = sim.node('n1').leadership.transfer('n3');
    await sim.runUntil(() => follows(sim, 'n3'), { withinMs: 2000 });
    await transfer;
    await sim.run(30_000);
    expect(follows(sim, 'n3')).toBe(true);
  });

  it('E13: a transfer offer expires while its target is paused', async () => {
    const sim = await settled();
    sim.pause('n3');
    const transfer = sim.node('n1').leadership.transfer('n3');
    transfer.catch(() => undefined);
    await sim.run(10_000);
    await expect(transfer).rejects.toMatchObject({ code: 'transfer-failed' });
    sim.resume('n3');
    await sim.run(10_000);
    expect(follows(sim, 'n1')).toBe(true);
    expect(sim.node('n1').leadership.epoch).toBe(1);
  });

  it('E13: a leader that withdraws its candidacy is replaced immediately and does not reclaim leadership', async () => {
    const sim = await settled();
    sim.node('n1').leadership.setCandidacy(false);
    await sim.runUntil(() => follows(sim, 'n2'), { withinMs: 1000 });
    sim.node('n1').leadership.setCandidacy(true);
    await sim.run(30_000);
    expect(follows(sim, 'n2')).toBe(true);
  });
});

it('E7: a leader never preempts itself', async () => {
  const sim = await settled({ nodes: 2, election: () => highestId() }, 'n2');
  sim.net.partition([['n1'], ['n2']]);
  sim.add('n3');
  sim.net.partition([['n1'], ['n2', 'n3']]);
  await sim.run(30_000);
  sim.net.heal();
  await sim.run(10_000);
  const changes = sim.ids.flatMap((id) => eventsOf(sim, id, 'change'));
  const own = changes.filter(({ leader, previous }) => leader === previous);
  expect(own.map(({ reason }) => reason)).toEqual(['elected', 'elected']);
});

it('E12: newcomers with a different election lead once existing members crash', async () => {
  const sim = await settled();
  sim.add('m1', { election: () => highestId() });
  await sim.run(10_000);
  for (const id of ['n1', 'n2', 'n3']) sim.crash(id);
  await sim.run(15_000);
  expect(sim.node('m1').leadership.isSelf).toBe(true);
});

it('M16: in a two-node cluster, the follower waits for minLeaderSuspicionMs', async () => {
  const sim = await settled({ nodes: 2, detection: { minLeaderSuspicionMs: 15_000 } });
  sim.crash('n1');
  await sim.run(15_000);
  expect(follows(sim, 'n1')).toBe(true);
  await sim.runUntil(() => follows(sim, 'n2'), { withinMs: 3000 });
});

it('E8: a leader that stalled leads again as soon as all other members have left', async () => {
  const sim = await settled({ nodes: 2 });
  sim.pause('n1');
  await sim.run(5000);
  sim.resume('n1');
  await sim.runUntil(() => follows(sim, 'n2'));
  sim.leave('n2');
  await sim.run(500);
  expect(sim.node('n1').leadership.isSelf).toBe(true);
});

it('E12: a crashed node with a different election does not break a tie', async () => {
  const sim = await settled({ nodes: 1 });
  sim.add('m1', { election: () => highestId() });
  await sim.run(5000);
  sim.crash('n1');
  await sim.run(20_000);
  sim.add('n2');
  await sim.run(10_000);
  expect(sim.running.filter((id) => sim.node(id).leadership.isSelf)).toEqual(['m1']);
});
