import { describe, expect, it } from 'vitest';
import { service } from '../../../src/features/service/index.ts';
import { simulate } from '../../../src/testing/simulator/simulate.ts';
import { ENGINES, faultsOf, settle, simulateService, watch } from './simulated-service.ts';

const never = () => new Promise<never>(() => undefined);

describe.each(ENGINES)('failure containment over the %s engine', (engine) => {
  it('L6: a factory that throws is reported and released, and a healthy member answers', async () => {
    const signals: AbortSignal[] = [];
    const { sim, db } = simulateService(engine, ({ id, term }) => {
      signals.push(term.signal);
      if (id !== 'n3') throw new Error('locked');
      return { who: () => id };
    });
    expect(await settle(sim, Promise.all(sim.ids.map((id) => db(id).who())))).toEqual([
      'n3',
      'n3',
      'n3',
    ]);
    expect(faultsOf(sim, 'n1')).toEqual(['service-failed']);
    expect(signals.filter(({ aborted }) => !aborted)).toEqual(signals.slice(-1));
  });

  it.each([1, 3])(
    'L6: a factory that never resolves is replaced in a cluster of %i',
    async (nodes) => {
      let runs = 0;
      const { sim, db } = simulateService(
        engine,
        () => (runs++ === 0 ? never() : { ping: () => 'pong' }),
        {
          nodes,
        },
      );
      expect(await settle(sim, db('n1').ping())).toBe('pong');
      expect(faultsOf(sim, 'n1')).toEqual(['service-slow', 'service-failed']);
    },
  );

  it('L6: service-slow waits longer if openTimeoutMs was raised', async () => {
    const sim = simulate({ engine, seed: 1, nodes: 1 });
    await sim.run(1);
    const node = sim.node('n1');
    service(node, 's', () => never(), { openTimeoutMs: 100_000 });
    const elapsedMs = await sim.runUntil(() => node.inspect().faults.length > 0, {
      withinMs: 50_000,
    });
    expect(elapsedMs).toBeGreaterThanOrEqual(40_000);
    expect(node.inspect().faults).toMatchObject([{ code: 'service-slow' }]);
  });

  it('L6: openTimeoutMs doubles once, so a slow factory fits', async () => {
    const sim = simulate({ engine, seed: 1, nodes: 1 });
    let runs = 0;
    const factory = () => {
      runs += 1;
      return sim.sleep(1900).then(() => ({ runs: () => runs }));
    };
    expect(
      await settle(sim, service(sim.node('n1'), 's', factory, { openTimeoutMs: 1000 }).runs()),
    ).toBe(2);
  });

  it('L6: the deadline returns to openTimeoutMs once the factory has been quick', async () => {
    const sim = simulate({ engine, seed: 1, nodes: 2, jitter: false });
    let isHanging = true;
    const factory = () => (isHanging ? never() : { ping: () => 'pong' });
    const [db] = sim.ids.map((id) => service(sim.node(id), 's', factory, { openTimeoutMs: 1000 }));
    await sim.run(30_000);
    isHanging = false;
    await sim.run(60_000);
    expect(await settle(sim, db?.ping() as Promise<string>)).toBe('pong');
    isHanging = true;
    const leader = sim.node('n1').leadership.current?.id as string;
    const next = sim.node(leader === 'n1' ? 'n2' : 'n1');
    void sim.node(leader).leadership.transfer(next.id);
    await sim.run(1900);
    expect(next.inspect().faults.at(-1)?.message).toContain('within 1 s');
  });

  it('L6: the deadline grows no further, and the fault says to raise it', async () => {
    const sim = simulate({ engine, seed: 1, nodes: 1 });
    const node = sim.node('n1');
    service(node, 's', never, { openTimeoutMs: 1000 });
    await sim.run(60_000);
    const messages = new Set(node.inspect().faults.map(({ message }) => message));
    expect([...messages]).toEqual([
      expect.stringMatching(/within 1 s\. The next attempt gets twice/),
      expect.stringMatching(/within 2 s\. Raise openTimeoutMs/),
    ]);
  });

  it.each([1, 2, 5])(
    'L6: a factory that fails on all %i members spares other services',
    async (nodes) => {
      let [attempts, opens] = [0, 0];
      const { sim, db } = simulateService<{ f(): void }>(
        engine,
        () => Promise.reject(new URIError(`${++attempts}`)),
        { nodes },
      );
      const open = () => sim.sleep(1000).then(() => ({ n: ++opens, ping: () => 'pong' }));
      const [healthy] = sim.ids.map((id) => service(sim.node(id), 'healthy', open));
      while (sim.now < 60_000) {
        expect(await settle(sim, healthy?.ping() as Promise<string>)).toBe('pong');
        expect(await settle(sim, db('n1').f())).toBeInstanceOf(URIError);
        await sim.run(1000);
      }
      // Each member is tried once, and then come turns of 20 s with at most six attempts.
      expect(opens).toBeLessThanOrEqual(nodes + 3);
      expect(attempts).toBeLessThanOrEqual(nodes + 18);
    },
  );

  it('L6: preferVisible does not keep choosing a member whose factory fails', async () => {
    const options = { nodes: 2, preferVisible: { afterMs: 1000 } };
    const { sim } = simulateService(
      engine,
      ({ id }) => (id === 'n2' ? Promise.reject('404') : {}),
      options,
    );
    await sim.run(5000);
    sim.hide('n1');
    await sim.run(300_000);
    expect(faultsOf(sim, 'n2')).toEqual(['service-failed']);
  });

  it('L6: a member whose factory failed earlier gets another turn', async () => {
    const { sim, db } = simulateService(engine, ({ id, sim }) => {
      if (id !== 'n1' || sim.now < 10_000) throw new Error('offline');
      return { who: () => id };
    });
    await sim.run(40_000);
    expect(await settle(sim, db('n2').who())).toBe('n1');
  });

  it.each([false, true])(
    'L11: a service that the leader lacks is not found (it has others: %s)',
    async (hasOthers) => {
      const sim = simulate({ engine, seed: 1, nodes: 2, jitter: false });
      if (hasOthers) service(sim.node('n1'), 'other', () => ({}));
      await sim.run(5000);
      const define = (id: string) => service(sim.node(id), 'lazy', () => ({ who: () => id }));
      const lazy = define('n2');
      expect(await settle(sim, lazy.who())).toMatchObject({ code: 'not-found' });
      expect(sim.now).toBeLessThan(9000);
      const waiting = lazy.who();
      await sim.run(1000);
      define('n1');
      expect(await settle(sim, waiting)).toBe('n1');
    },
  );

  it('L11: a signal closes a service so that it can be defined again', async () => {
    const sim = simulate({ engine, seed: 1, nodes: 2, jitter: false });
    const controller = new AbortController();
    const signals: AbortSignal[] = [];
    const factory = ({ signal }: { signal: AbortSignal }) => {
      signals.push(signal);
      return { version: never };
    };
    const old = service(sim.node('n1'), 's', factory, { signal: controller.signal });
    const remote = service<{ version(): number }>(sim.node('n2'), 's', null, {
      idempotent: ['version'],
    });
    const calls = [old.version(), remote.version()].map(watch);
    await sim.run(5000);
    controller.abort();
    expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
    calls.push(
      watch(service(sim.node('n1'), 's', () => ({ version: () => 2 })).version()),
      watch(old.version()),
    );
    await sim.run(1000);
    expect(calls.map((call) => call())).toEqual(['service-closed', 2, 2, 'service-closed']);
  });

  it('L17: a retried call stops after a few hung leaders', async () => {
    const victims: string[] = [];
    const { sim, db } = simulateService(
      engine,
      ({ id, sim }) => ({
        block: () => {
          victims.push(id);
          sim.pause(id);
          return never();
        },
        who: () => id,
      }),
      { nodes: 7, idempotent: ['block', 'who'] },
    );
    expect(String(await settle(sim, db('n7').block()))).toMatch(
      /db\.block\(\) is not retried again/,
    );
    expect(victims).toHaveLength(engine === 'tabs' ? 2 : 3);
    expect(await settle(sim, db('n7').who())).toBe(sim.node('n7').leadership.current?.id);
  });

  it('L18: a stuck node keeps serving while the only other candidate hangs', async () => {
    const { sim, db } = simulateService(engine, ({ id }) => ({ who: () => id }), { nodes: 2 });
    void sim.node('n1').leadership.lead(never);
    await sim.run(5000);
    void sim.node('n1').leadership.transfer('n2');
    await sim.run(8000);
    sim.pause('n2');
    expect(await settle(sim, db('n1').who())).toBe('n1');
  });

  it('L18: a node whose earlier work is stuck reports it and yields until the work settles', async () => {
    const sim = simulate({ engine, seed: 1, nodes: 2, jitter: false });
    const [one, two] = [sim.node('n1').leadership, sim.node('n2').leadership];
    const finishes: (() => void)[] = [];
    void one.lead(() => new Promise((finish) => finishes.push(finish)));
    void two.lead(() => undefined);
    await sim.run(5000);
    void one.transfer('n2');
    await sim.run(8000);
    watch(two.transfer('n1'));
    await sim.run(15_000);
    expect([faultsOf(sim, 'n1'), two.isSelf]).toEqual([['work-stuck'], true]);
    finishes[0]?.();
    await sim.run(2000);
    await settle(sim, two.transfer('n1'));
    expect(finishes).toHaveLength(2);
  });
});
