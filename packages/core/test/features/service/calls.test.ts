import { describe, expect, it } from 'vitest';
import { service } from '../../../src/features/service/index.ts';
import { type SimulateOptions, simulate } from '../../../src/testing/simulator/simulate.ts';
import {
  type CallContext,
  ENGINES,
  type FactoryContext,
  settle,
  simulateService,
  watch,
} from './simulated-service.ts';

describe.each(ENGINES)('calls over the %s engine', (engine) => {
  /** Starts a service that logs its activity. */
  function bench(options: { idempotent?: readonly 'write'[] } & Partial<SimulateOptions> = {}) {
    const log: string[] = [];
    const open = ({ id, sim }: FactoryContext) => {
      log.push(`open ${id}`);
      return {
        add: ({ a, b }: { a: number; b: number }) => a + b,
        echo: (input: unknown) => input,
        write: async (text: string, call: CallContext) => {
          log.push(`${id} ${text}`);
          call.signal.addEventListener('abort', () => log.push(`${id} stops ${text}`));
          await sim.sleep(1000, { node: id });
          return `${text} by ${id}`;
        },
        fail: (error: unknown) => {
          throw error;
        },
      };
    };
    return { log, ...simulateService(engine, open, options) };
  }

  it('L1: every member, including the leader, can make calls, even before an election', async () => {
    const { sim, db, log } = bench();
    const answers = sim.ids.map((id) => watch(db(id).add({ a: 1, b: 2 })));
    await sim.run(5000);
    expect(answers.map((answer) => answer())).toEqual([3, 3, 3]);
    expect(log).toEqual(['open n1']);
  });

  it("L1: call.from is the caller's current member record, even for local calls", async () => {
    const members = new Map<string, unknown>();
    const { sim, db } = simulateService(engine, () => ({
      note: (id: string, { from }: CallContext) => void members.set(id, from),
    }));
    await sim.run(5000);
    sim.node('n1').setMeta({ room: 1 });
    await sim.run(1000);
    for (const id of sim.ids) void db(id).note(id);
    await sim.run(1000);
    expect(sim.ids.map((id) => members.get(id))).toEqual(sim.node('n1').members);
  });

  it('L1: calls wait until the service is open', async () => {
    let opened = (): void => undefined;
    const opening = new Promise<void>((resolve) => {
      opened = resolve;
    });
    const { sim, db } = simulateService(engine, async () => {
      await opening;
      return { ping: () => 'pong' };
    });
    const answer = watch(db('n2').ping());
    await sim.run(10_000);
    expect(answer()).toBe('pending');
    opened();
    await sim.run(100);
    expect(answer()).toBe('pong');
  });

  it('L1: a non-candidate can call a service without providing a factory', async () => {
    const sim = simulate({ engine, seed: 1, nodes: ['n1', { id: 'page', candidate: false }] });
    const methods = { who: () => 'n1' };
    service(sim.node('n1'), 'db', () => methods);
    const db = service<typeof methods>(sim.node('page'), 'db', null);
    const answer = watch(db.who());
    await sim.run(5000);
    expect(answer()).toBe('n1');
  });

  it('L1: service(…, null) leaves candidacy alone and coexists with a factory', async () => {
    const sim = simulate({ engine, seed: 1, nodes: 1 });
    const caller = service<{ who(): string }>(sim.node('n1'), 'db', null);
    service(sim.node('n1'), 'db', () => ({ who: () => 'n1' }));
    expect(await settle(sim, caller.who())).toBe('n1');
  });

  it('L1: a late joiner can call the leader', async () => {
    const { sim, db } = bench();
    await sim.run(5000);
    sim.add('n4');
    const answer = watch(db('n4').add({ a: 2, b: 2 }));
    await sim.run(2000);
    expect(answer()).toBe(4);
  });

  it('L2: calls from one caller start in order', async () => {
    const { sim, db, log } = bench();
    for (const text of ['a', 'b', 'c']) watch(db('n2').write(text));
    await sim.run(5000);
    for (const text of ['d', 'e']) watch(db('n2').write(text));
    await sim.run(5000);
    expect(log.slice(1)).toEqual(['n1 a', 'n1 b', 'n1 c', 'n1 d', 'n1 e']);
  });

  it('L3: a call accepted by a lost leader rejects unless it is retryable', async () => {
    for (const idempotent of [[], ['write']] as const) {
      const { sim, db, log } = bench({ idempotent });
      await sim.run(5000);
      const answer = watch(db('n2').write('a'));
      await sim.run(500);
      sim.crash('n1');
      await sim.run(20_000);
      const isRepeated = idempotent.length > 0;
      expect(answer()).toBe(isRepeated ? 'a by n2' : 'interrupted');
      expect(log.filter((line) => line.endsWith(' a'))).toEqual(
        isRepeated ? ['n1 a', 'n2 a'] : ['n1 a'],
      );
    }
  });

  it('L3: a call id is stable across retries and unique across services and callers', async () => {
    const ids: string[] = [];
    const note = ({ id, sim }: FactoryContext) => ({
      note: async (_: undefined, call: CallContext) => {
        ids.push(call.id);
        await sim.sleep(1000, { node: id });
      },
    });
    const { sim, db } = simulateService(engine, note, { idempotent: ['note'] });
    const others = sim.ids.map((id) => {
      return service(sim.node(id), 'other', (term) => note({ id, sim, term }));
    });
    await sim.run(5000);
    watch(db('n2').note());
    watch(db('n3').note());
    watch(others[1]?.note() as Promise<void>);
    await sim.run(500);
    expect(new Set(ids).size).toBe(3);
    sim.crash('n1');
    await sim.run(20_000);
    expect(ids).toHaveLength(5);
    expect(new Set(ids).size).toBe(3);
  });

  it('L2: a leader deposed while hung accepts no calls on waking, and its replies are ignored', async () => {
    const { sim, db, log } = bench();
    await sim.run(5000);
    const begun = watch(db('n3').write('begun'));
    await sim.run(500);
    sim.pause('n1');
    const late = watch(db('n3').write('late'));
    await sim.run(30_000);
    expect(begun()).toBe('interrupted');
    expect(late()).toBe('late by n2');
    sim.resume('n1');
    await sim.run(5000);
    expect(log.filter((line) => line.startsWith('n1'))).toEqual(['n1 begun', 'n1 stops begun']);
    const next = watch(db('n3').add({ a: 1, b: 1 }));
    await sim.run(1000);
    expect(next()).toBe(2);
  });

  it('L2: a leader resumes its calls in order after a brief stall', async () => {
    const { sim, db, log } = bench();
    await sim.run(5000);
    const before = watch(db('n3').write('a'));
    await sim.run(500);
    sim.pause('n1');
    const during = ['b', 'c'].map((text) => watch(db('n3').write(text)));
    await sim.run(1300);
    sim.resume('n1');
    const after = watch(db('n3').write('d'));
    await sim.run(5000);
    expect([before, ...during, after].map((answer) => answer())).toEqual(
      ['a', 'b', 'c', 'd'].map((text) => `${text} by n1`),
    );
    expect(log).toEqual(['open n1', 'n1 a', 'n1 b', 'n1 c', 'n1 d']);
  });

  it('L4: a timeout, abort or leave ends a call and notifies the method', async () => {
    const { sim, db, log } = bench();
    await sim.run(5000);
    const controller = new AbortController();
    const { signal } = controller;
    const late = watch(db('n2').write('late', { timeoutMs: 300 }));
    const aborted = watch(db('n2').write('aborted', { signal }));
    const left = watch(db('n3').write('left'));
    await sim.run(400);
    controller.abort('enough');
    const never = watch(db('n2').write('never', { signal }));
    const wrong = watch(db('n2').write('wrong', { timeout: 1 } as never));
    sim.leave('n3');
    await sim.run(3000);
    const outcomes = [late, aborted, left, never, wrong, watch(db('n3').write('after'))];
    await sim.run(1);
    expect(outcomes.map((outcome) => outcome())).toEqual([
      'timeout',
      'enough',
      'left',
      'enough',
      'TypeError',
      'left',
    ]);
    expect(log.filter((line) => line.includes('stops')).sort()).toEqual([
      'n1 stops aborted',
      'n1 stops late',
      'n1 stops left',
    ]);
    expect(log.some((line) => /never|wrong|after/.test(line))).toBe(false);
  });

  it('L4: a call times out if no leader is elected', async () => {
    const { sim, db } = bench({ nodes: [{ id: 'n1', candidate: false }] });
    const answers = [db('n1').echo(1), db('n1').echo(2, { timeoutMs: 100 })].map(watch);
    await sim.run(200);
    expect(answers.map((answer) => answer())).toEqual(['pending', 'timeout']);
    await sim.run(30_000);
    expect(answers.map((answer) => answer())).toEqual(['timeout', 'timeout']);
  });

  it('L5: a leader finishes accepted calls before it transfers or resigns', async () => {
    for (const act of ['transfer', 'resign'] as const) {
      const { sim, db } = bench();
      await sim.run(5000);
      const accepted = watch(db('n3').write('a'));
      await sim.run(500);
      const done = watch(sim.node('n1').leadership[act]('n2'));
      const next = watch(db('n3').write('b'));
      await sim.run(15_000);
      expect(done()).toBeUndefined();
      expect(accepted()).toBe('a by n1');
      expect(next()).toBe('b by n2');
    }
  });

  it("L5: a hung method blocks neither a handover nor a later term's service", async () => {
    const { sim, db } = simulateService(engine, ({ id }) => ({
      hang: () => new Promise<void>(() => undefined),
      who: () => id,
    }));
    await sim.run(5000);
    const hung = watch(db('n3').hang());
    await sim.run(100);
    void sim.node('n1').leadership.transfer('n2');
    await sim.run(11_000);
    expect(hung()).toBe('interrupted');
    void sim.node('n2').leadership.transfer('n1');
    await sim.run(10_000);
    const answer = watch(db('n3').who());
    await sim.run(1000);
    expect(answer()).toBe('n1');
  });

  it('L5: calls to a fenced leader are treated like calls to a lost one', async () => {
    const refusal = Object.assign(new Error('stale'), { code: 'fenced', highestEpoch: 5 });
    const { sim, db } = simulateService(
      engine,
      ({ term }) => ({
        write: () => {
          if (term.epoch <= 5) throw refusal;
          return term.epoch > 5;
        },
      }),
      { idempotent: ['write'] },
    );
    await sim.run(5000);
    const answer = watch(db('n3').write());
    await sim.run(25_000);
    expect(answer()).toBe(true);
  });

  it('L5: a fencing error from an old term does not end a later term', async () => {
    let refuse = (): void => undefined;
    const { sim, db } = simulateService(engine, ({ term }) => ({
      late: () =>
        new Promise<void>((_, reject) => {
          refuse = () =>
            reject(Object.assign(new Error('stale'), { code: 'fenced', highestEpoch: 2 }));
        }),
      epoch: () => term.epoch,
    }));
    await sim.run(5000);
    watch(db('n3').late());
    await sim.run(100);
    void sim.node('n1').leadership.transfer('n2');
    await sim.run(11_000);
    void sim.node('n2').leadership.transfer('n1');
    await sim.run(10_000);
    const { isSelf, epoch } = sim.node('n1').leadership;
    refuse();
    await sim.run(10_000);
    const answer = watch(db('n3').epoch());
    await sim.run(1000);
    expect([isSelf, answer()]).toEqual([true, epoch]);
  });

  it('L1: a node can define several services with unique, valid names', async () => {
    const { sim, db } = bench({ nodes: 1 });
    expect(() => service(sim.node('n1'), 'db', () => ({}))).toThrow(
      '"db" is already defined on this node',
    );
    const other = service(sim.node('n1'), 'other', () => ({ ping: () => 'pong' }));
    const answers = [watch(other.ping()), watch(db('n1').echo(1))];
    await sim.run(5000);
    expect(answers.map((answer) => answer())).toEqual(['pong', 1]);
    for (const name of ['', 'x'.repeat(129), 7 as never]) {
      expect(() => service(sim.node('n1'), name, () => ({}))).toThrow('name must be');
    }
  });
});

it('L3, M14c: calls behind a backlog on a stalled link take a relay well within their timeout', async () => {
  const started: number[] = [];
  const { sim, db } = simulateService('mesh', () => ({
    upload: ({ id }: { id: number; bytes?: Uint8Array }) => void started.push(id),
  }));
  await settle(sim, db('n2').upload({ id: 0 }));
  sim.net.stall('n2', 'n1');
  const stalledAt = sim.now;
  const filler = sim.node('n2').channel('filler');
  for (let sent = 0; sent < 32; sent += 1) filler.send('n1', new Uint8Array(250_000));
  const bytes = new Uint8Array(1_000_000);
  await settle(sim, Promise.all([1, 2, 3, 4].map((id) => db('n2').upload({ id, bytes }))));
  expect(sim.now - stalledAt).toBeLessThan(12_000);
  sim.net.unstall('n2', 'n1');
  await sim.run(5000);
  expect(started).toEqual([0, 1, 2, 3, 4]);
});
