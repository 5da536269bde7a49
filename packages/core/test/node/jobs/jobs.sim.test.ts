import { describe, expect, it, vi } from 'vitest';
import { eventsOf, leaderOf, outcomeOf } from '../../../../../test-support/simulated-cluster.ts';
import { highestId } from '../../../src/engines/mesh/machine/election/strategy.ts';
import { quorum } from '../../../src/engines/mesh/quorum.ts';
import { service } from '../../../src/features/service/index.ts';
import { state } from '../../../src/features/service/state.ts';
import type { FaultEvent, LeadOptions, Term } from '../../../src/index.ts';
import { type SimulateOptions, simulate } from '../../../src/testing/index.ts';
import { MODES, type Mode } from './schedule.ts';

const MINUTE = 60_000;

/** Three members, of which `n1` leads, and a job that polls once a second. */
async function start(mode: Mode, options: Partial<SimulateOptions> = {}) {
  const sim = simulate({
    seed: 1,
    engine: mode === 'tabs' ? 'tabs' : 'mesh',
    ...(mode === 'quorum' && { election: () => quorum({ voters: ['n1', 'n2', 'n3'] }) }),
    ...options,
  });
  await sim.run(10_000);
  expect(leaderOf(sim)).toBe('n1');
  const broken = new Set<string>();
  const running = new Set<string>();
  const log: string[] = [];
  const lead = (
    id: string,
    { cleanupMs = 0, ...rest }: LeadOptions & { cleanupMs?: number } = {},
  ) => {
    const controller = new AbortController();
    const work = async ({ sleep }: Term) => {
      if (broken.has(id)) throw new Error('HTTP 503');
      running.add(id);
      log.push(`start ${id}`);
      try {
        while (!broken.has(id)) await sleep(1000);
        throw new Error('HTTP 503');
      } finally {
        if (cleanupMs) await sim.sleep(cleanupMs);
        running.delete(id);
        log.push(`stop ${id}`);
      }
    };
    const call = sim.node(id).leadership.lead(work, { ...rest, signal: controller.signal });
    return { cancel: () => controller.abort(), outcome: outcomeOf(call) };
  };
  const faults = (id: string) => eventsOf(sim, id, 'fault');
  const handovers = () => sim.ids.flatMap((id) => sim.node(id).inspect().handovers);
  return { sim, broken, running, log, lead, faults, handovers };
}

describe.each(MODES)('a job (%s)', (mode) => {
  it('J1: runs again after a short outage, on the same member', async () => {
    const { sim, broken, running, lead, faults, handovers } = await start(mode);
    const calls = sim.ids.map((id) => lead(id));
    broken.add('n1');
    await sim.run(3000);
    broken.clear();
    await sim.run(5000);
    expect([...running]).toEqual(['n1']);
    await sim.run(MINUTE);
    expect(handovers()).toEqual([]);
    expect(faults('n1')[0]).toMatchObject({ code: 'work-failed' });
    expect(calls.map(({ outcome }) => outcome.value)).toEqual([null, null, null]);
  });

  it('J1b: moves past the members on which it keeps failing, and stays', async () => {
    const { sim, broken, running, lead, handovers } = await start(mode);
    broken.add('n1').add('n2');
    for (const id of sim.ids) lead(id);
    await sim.runUntil(() => running.has('n3'), { withinMs: 35_000 });
    await sim.run(30 * MINUTE);
    expect(handovers().map(({ reason }) => reason)).toEqual(['work-failed', 'work-failed']);
  });

  it('J1b: an outage moves leadership less and less often, and ends within 12 s', async () => {
    const { sim, broken, running, lead, handovers } = await start(mode);
    for (const id of sim.ids) lead(id);
    for (let outage = 0; outage < 2; outage += 1) {
      const before = handovers().length;
      for (const id of sim.ids) broken.add(id);
      await sim.run(10 * MINUTE);
      // The count is the same the second time, so the first outage has been forgotten.
      expect(handovers().length - before).toBe(5);
      broken.clear();
      await sim.runUntil(() => running.size === 1, { withinMs: 12_100 });
      await sim.run(3 * MINUTE);
    }
  });

  it('J1c: after a long outage, a member that starts with a fix gets the job soon', async () => {
    const { sim, broken, running, lead } = await start(mode);
    for (const id of sim.ids) broken.add(id) && lead(id);
    await sim.run(6 * MINUTE);
    const follower = sim.ids.find((id) => !sim.node(id).leadership.isSelf) as string;
    broken.delete(follower);
    sim.restart(follower);
    lead(follower);
    await sim.runUntil(() => running.has(follower), { withinMs: 10_000 });
  });

  it('J1: waits for a fence that is down or silent', async () => {
    const { sim, running, lead, faults } = await start(mode);
    const open = vi
      .fn(async () => undefined)
      .mockRejectedValueOnce(new Error('ECONNREFUSED'))
      .mockReturnValueOnce(new Promise(() => undefined));
    lead('n1', { fences: [{ open }] });
    await sim.runUntil(() => running.has('n1'), { withinMs: 13_000 });
    expect(faults('n1').map(({ reason }) => reason)).toEqual([
      expect.stringContaining('ECONNREFUSED'),
      expect.stringContaining('did not open within 10 s'),
    ]);
  });

  it('B11: is not failed by its own pause while its fence is opening', async () => {
    const { sim, running, lead, faults } = await start(mode);
    // Nobody else may lead, so the term outlasts the pause.
    for (const id of ['n2', 'n3']) sim.node(id).leadership.setCandidacy(false);
    await sim.run(1000);
    const open = vi.fn(async () => {
      await sim.sleep(50, { node: 'n1' });
      await sim.sleep(50, { node: 'n1' });
    });
    lead('n1', { fences: [{ open }] });
    await sim.runUntil(() => open.mock.calls.length > 0);
    sim.pause('n1');
    await sim.run(15_000);
    sim.resume('n1');
    await sim.runUntil(() => running.has('n1'));
    expect(faults('n1').filter(({ reason }) => reason?.includes('did not open'))).toEqual([]);
  });

  it('J2: goes to the only member that wants it, and follows cancellations', async () => {
    const { sim, running, lead, handovers } = await start(mode);
    const third = lead('n3');
    await sim.runUntil(() => running.has('n3'), { withinMs: 500 });
    lead('n2');
    third.cancel();
    await sim.runUntil(() => running.has('n2'), { withinMs: 2500 });
    await sim.run(MINUTE);
    expect(handovers().map(({ reason }) => reason)).toEqual(['work-missing', 'work-missing']);
  });

  it('J2: returns soon, however often a member without it has taken over', async () => {
    const { sim, running, lead } = await start(mode);
    lead('n3');
    for (let round = 0; round < 12; round += 1) {
      await sim.runUntil(() => running.has('n3'), { withinMs: 21_000 });
      await sim.run(1000);
      void sim.node('n3').leadership.transfer('n1');
      await sim.runUntil(() => running.size === 0);
    }
  });

  it.each([0, 1500])('J2a: a remount after %d ms causes no handover', async (gapMs) => {
    const { sim, log, lead, handovers } = await start(mode, { preferVisible: { afterMs: 100 } });
    const first = lead('n1', { cleanupMs: 1000 });
    sim.hide('n1');
    lead('n2');
    sim.hide('n2');
    await sim.run(1000);
    first.cancel();
    if (gapMs) await sim.run(gapMs);
    lead('n1');
    await sim.run(MINUTE);
    expect(log).toEqual(['start n1', 'stop n1', 'start n1']);
    expect(handovers()).toMatchObject([{ outcome: 'vetoed', error: 'it has not called lead()' }]);
  });

  it('J2b: preferVisible does not take it back to a member on which it has just failed', async () => {
    const { sim, broken, running, lead } = await start(mode, { preferVisible: { afterMs: 100 } });
    broken.add('n1');
    sim.hide('n2');
    for (const id of ['n1', 'n2']) lead(id);
    await sim.runUntil(() => running.has('n2'));
    await sim.run(45_000);
    expect([...running]).toEqual(['n2']);
    broken.clear();
    await sim.runUntil(() => running.has('n1'));
  });

  it('J2c: a member whose job is vetoed is told why, and runs it once that is fixed', async () => {
    const { sim, running, lead, faults } = await start(mode);
    service(sim.node('n1'), 'db', () => ({}));
    lead('n2');
    await sim.run(MINUTE);
    expect(faults('n2')).toMatchObject([
      { code: 'work-blocked', reason: expect.stringContaining('not provide the service "db"') },
    ]);
    service(sim.node('n2'), 'db', () => ({}));
    await sim.runUntil(() => running.has('n2'), { withinMs: 1000 });
  });

  it('J2c: a failover past a member without the job causes no fault', async () => {
    const { sim, running, lead, faults } = await start(mode);
    for (const id of sim.ids) service(sim.node(id), 'db', () => ({}));
    for (const id of ['n1', 'n3']) lead(id);
    await sim.run(1000);
    sim.leave('n1');
    await sim.runUntil(() => running.has('n3'), { withinMs: 1500 });
    await sim.run(MINUTE);
    expect(faults('n3')).toEqual([]);
  });

  const EXITS = ['leave', 'withdraw', 'cancel', 'leave and withdraw'];
  it.each(EXITS)('J3: the successor waits for the work after "%s"', async (exit) => {
    const { sim, log, lead } = await start(mode);
    const first = lead('n1', { cleanupMs: 4000 });
    for (const id of ['n2', 'n3']) lead(id);
    await sim.run(1000);
    if (exit.includes('leave')) sim.leave('n1');
    if (exit.includes('withdraw')) sim.node('n1').leadership.setCandidacy(false);
    if (exit === 'cancel') first.cancel();
    await sim.run(5500);
    expect(log).toEqual(['start n1', 'stop n1', 'start n2']);
  });

  it('J3: leave() waits no longer than drainMs, even if the work awaits it', async () => {
    const { sim, running, lead } = await start(mode);
    const node = sim.node('n1');
    lead('n2');
    const call = outcomeOf(node.leadership.lead(() => node.leave(), { drainMs: 1000 }));
    await sim.runUntil(() => running.has('n2') && call.value === 'done', { withinMs: 2500 });
  });

  it.each(['leave', 'cancel'])('J3b: work can save its progress after "%s"', async (exit) => {
    const job = new AbortController();
    const { sim } = await start(mode);
    const [own, other] = sim.ids.map((id) => state(sim.node(id), 'cursor', 0));
    const work = async (term: Term) => {
      await term.sleep(Infinity).catch(() => sim.sleep(1000));
      own?.set(term, 7);
    };
    outcomeOf(sim.node('n1').leadership.lead(work, { signal: job.signal }));
    await sim.run(2000);
    if (exit === 'leave') sim.leave('n1');
    else job.abort();
    await sim.run(5000);
    expect(other?.value).toBe(7);
  });

  it('J3d: leaving during a transfer starts only its target', async () => {
    for (let round = 1; round <= 5; round += 1) {
      const { sim, log, lead } = await start(mode);
      for (const id of sim.ids) lead(id, { cleanupMs: 1000 });
      await sim.run(1000 * round);
      const node = sim.node('n1');
      void node.leadership.transfer('n3').then(() => node.leave());
      await sim.run(10_000);
      expect([node.state, log]).toEqual(['left', ['start n1', 'stop n1', 'start n3']]);
    }
  });

  it('J2d: a past outage of a service does not keep the job from a follower', async () => {
    const { sim, running, lead } = await start(mode);
    let isUp = false;
    const open = () => (isUp ? {} : Promise.reject(new Error('ECONNREFUSED')));
    for (const id of sim.ids) service(sim.node(id), 'db', open);
    const calls = new Map(sim.ids.map((id) => [id, lead(id)]));
    await sim.run(40_000);
    isUp = true;
    await sim.run(2 * MINUTE);
    const leader = leaderOf(sim) as string;
    calls.get(leader)?.cancel();
    await sim.runUntil(() => running.size === 1 && !running.has(leader), { withinMs: 3000 });
  });

  it('J1d: work that fails a minute into every run moves too', async () => {
    const { sim, running, lead } = await start(mode);
    lead('n2');
    const work = ({ sleep }: Term) => sleep(MINUTE).then(() => Promise.reject(new Error('401')));
    void sim.node('n1').leadership.lead(work);
    await sim.runUntil(() => running.has('n2'), { withinMs: 3.1 * MINUTE });
  });

  it('J1d: preferVisible tries a member on which it never works less and less often', async () => {
    const { sim, broken, lead, handovers } = await start(mode, { preferVisible: { afterMs: 100 } });
    broken.add('n1');
    sim.hide('n2');
    for (const id of ['n1', 'n2']) lead(id);
    await sim.run(20 * MINUTE);
    expect(handovers().filter(({ reason }) => reason === 'work-failed')).toHaveLength(3);
  });

  it('J1a: work that a fence always rejects is reported, and retried at a bounded rate', async () => {
    const { sim, faults } = await start(mode);
    const work = vi.fn(({ epoch }: Term) => {
      throw Object.assign(new Error('stale'), { code: 'fenced', highestEpoch: epoch + 100 });
    });
    for (const id of sim.ids) void sim.node(id).leadership.lead(work);
    await sim.run(MINUTE);
    // Each member gets three immediate runs, and then the ten that a minute of backoff allows.
    expect(work.mock.calls.length).toBeLessThanOrEqual(3 * 13);
    expect(faults('n1')[0]).toMatchObject({ code: 'work-failed' });
  });

  it('J5: sleep() does not resume a leader that was replaced during a pause', async () => {
    const { sim, lead } = await start(mode);
    let rounds = 0;
    lead('n2');
    void sim.node('n1').leadership.lead(async ({ sleep }) => {
      for (; ; rounds += 1) await sleep(100);
    });
    await sim.run(1050);
    const before = rounds;
    sim.pause('n1');
    await sim.run(15_000);
    sim.resume('n1');
    await sim.run(5000);
    expect(rounds).toBe(before);
  });
});

it.each(['tabs', 'mesh'] as const)(
  'J2a: a leader that is still starting keeps leadership (%s)',
  async (engine) => {
    const sim = simulate({ seed: 1, engine, nodes: 2 });
    const runs: string[] = [];
    void sim.node('n2').leadership.lead(() => void runs.push('n2'));
    await sim.run(4000);
    void sim.node('n1').leadership.lead(() => void runs.push('n1'));
    await sim.run(MINUTE);
    expect(runs).toEqual(['n1']);
  },
);

it('J3: a leader that wins a merge while it withdraws starts no work', async () => {
  const { sim, log, lead } = await start('devices');
  sim.net.partition([['n3']]);
  await sim.run(30_000);
  lead('n1', { cleanupMs: 4000 });
  const epochs: number[] = [];
  void sim.node('n1').leadership.lead(({ epoch }) => void epochs.push(epoch));
  await sim.run(1000);
  sim.net.heal();
  sim.node('n1').leadership.setCandidacy(false);
  await sim.run(10_000);
  expect(
    sim
      .node('n1')
      .inspect()
      .changes.filter(({ leader }) => leader === 'n1'),
  ).toHaveLength(2);
  expect([log, epochs]).toEqual([['start n1', 'stop n1'], [1]]);
});

it('J2e: under highestId(), the job moves to each higher id that wants it, without overlap', async () => {
  const { sim, log, lead } = await start('devices', { nodes: 1, election: highestId });
  lead('n1', { cleanupMs: 1000 });
  for (const id of ['n2', 'n3', 'n4']) {
    sim.add(id);
    if (id !== 'n4') lead(id, { cleanupMs: 1000 });
    await sim.run(10_000);
  }
  expect(log).toEqual(['start n1', 'stop n1', 'start n2', 'stop n2', 'start n3']);
  // Being outranked has not moved anyone to the back of the line.
  const { changes } = sim.node('n3').inspect();
  expect(changes.at(-1)).toMatchObject({ leader: 'n3', reason: 'preempted' });
  sim.leave('n4');
  sim.leave('n3');
  await sim.run(10_000);
  expect(log.slice(5)).toEqual(['stop n3', 'start n2']);
});

it('J2e, J3: under highestId(), a higher id waits for canceled work to finish', async () => {
  const { sim, log, lead } = await start('devices', { nodes: 1, election: highestId });
  const { cancel } = lead('n1', { cleanupMs: 4000 });
  sim.add('n2');
  await sim.run(10_000);
  cancel();
  lead('n2');
  await sim.run(10_000);
  expect(log).toEqual(['start n1', 'stop n1', 'start n2']);
});

describe('a lone member', () => {
  async function alone() {
    const sim = simulate({ seed: 1, engine: 'tabs', nodes: 1 });
    await sim.run(1000);
    const node = sim.node('n1');
    const faults: FaultEvent[] = [];
    node.addEventListener('fault', (fault) => faults.push(fault));
    return { sim, node, leadership: node.leadership, faults };
  }
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();

  it.each<[string, unknown]>([
    ['an error', new Error('bug')],
    ['a string', 'bug'],
    ['undefined', undefined],
    ['an object without a prototype', Object.create(null)],
    ['a revoked proxy', { proxy }],
  ])('J1a: work that always throws %s is retried at a bounded rate', async (name, value) => {
    const { sim, leadership, faults } = await alone();
    const thrown = name.includes('proxy') ? proxy : value;
    const signals: AbortSignal[] = [];
    void leadership.lead(({ signal }) => {
      signals.push(signal);
      throw thrown;
    });
    await sim.run(MINUTE);
    expect(signals.length).toBeGreaterThanOrEqual(9);
    expect(signals.length).toBeLessThanOrEqual(11);
    expect(new Set(signals.map(({ reason }) => reason.code))).toEqual(new Set(['work-failed']));
    expect(faults).toHaveLength(signals.length);
    expect(faults.every(({ cause }) => cause === (thrown ?? cause) && cause !== undefined)).toBe(
      true,
    );
    expect([leadership.isSelf, leadership.epoch]).toEqual([true, 1]);
  });

  it('J1a: a run that lasts 10 s resets the backoff', async () => {
    const { sim, leadership } = await alone();
    let runs = 0;
    void leadership.lead(async ({ sleep }) => {
      if (++runs === 8) await sleep(10_000);
      throw new Error('HTTP 503');
    });
    await sim.runUntil(() => runs === 8);
    await sim.runUntil(() => runs === 9, { withinMs: 10_601 });
  });

  it('J1a: work backs off from a server that takes 2 s to fail', async () => {
    const { sim, leadership } = await alone();
    let runs = 0;
    void leadership.lead(async ({ sleep }) => {
      runs += 1;
      await sleep(2100);
      throw new Error('HTTP 503');
    });
    await sim.run(10 * MINUTE);
    expect(runs).toBeLessThan(60);
  });

  it('J1: aborting the call from a fault listener gives up', async () => {
    const { sim, node, leadership } = await alone();
    const controller = new AbortController();
    node.addEventListener('fault', ({ cause }) => controller.abort(cause));
    const work = vi.fn(() => Promise.reject(new SyntaxError('bug')));
    const call = outcomeOf(leadership.lead(work, { signal: controller.signal }));
    await sim.run(MINUTE);
    expect([call.value, work.mock.calls.length]).toEqual(['SyntaxError', 1]);
  });

  it('J1: an error during cleanup is reported, and the job runs in the next term', async () => {
    const { sim, leadership, faults } = await alone();
    const work = vi.fn(({ sleep }: Term) => sleep(Infinity).catch(() => Promise.reject('bug')));
    void leadership.lead(work);
    void leadership.resign();
    await sim.run(15_000);
    expect(work).toHaveBeenCalledTimes(2);
    expect(faults).toMatchObject([{ code: 'work-failed', cause: 'bug' }]);
  });

  it('J5: sleep() is on time under throttling, and rejects an invalid delay', async () => {
    const { sim, leadership } = await alone();
    const term = await new Promise<Term>((resolve) => void leadership.lead(resolve));
    const { sleep } = term;
    sim.hide('n1');
    sim.throttle('n1', MINUTE, { hasTimerWorker: true });
    const slept = outcomeOf(sleep(1500));
    expect(await sim.runUntil(() => slept.value === 'done')).toBeCloseTo(1500, -1);
    await expect(sleep(-1)).rejects.toThrow('sleep(): ms must be 0 or more milliseconds, got -1');
    await expect(sleep('1' as never)).rejects.toThrow(TypeError);
    await expect(sleep(Number.NaN)).rejects.toThrow(RangeError);
  });
});
