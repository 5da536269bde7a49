import { describe, expect, it } from 'vitest';
import { service, withLeader } from '../../../src/features/service/index.ts';
import {
  type CallContext,
  ENGINES,
  intercept,
  settle,
  simulateService,
  watch,
} from './simulated-service.ts';

describe.each(ENGINES)('delivery over the %s engine', (engine) => {
  async function start() {
    const log: string[] = [];
    const scopes: CallContext['scope'][] = [];
    const cluster = simulateService(
      engine,
      ({ id, sim, term }) => ({
        put: (text: string, { scope }: CallContext) => {
          log.push(text);
          scopes.push(scope);
          return id;
        },
        slow: (ms: number) => sim.sleep(ms, { node: id, signal: term.signal }).then(() => id),
      }),
      { idempotent: ['put'] },
    );
    await cluster.sim.run(5000);
    return { ...cluster, log, scopes, leadership: cluster.sim.node('n1').leadership };
  }

  it('L2, L3: calls to several services run once and in order when packets are lost', async () => {
    const { sim, db, log } = await start();
    const [, other] = sim.ids.map((id) =>
      service(sim.node(id), 'other', () => ({ put: (text: string) => log.push(text) })),
    );
    await sim.run(1000);
    let count = 0;
    for (const id of sim.ids) intercept(sim, id, (packet) => (++count % 7 < 2 ? null : packet));
    const texts = Array.from({ length: 200 }, (_, n) => `${n}`);
    const calls: unknown[] = [];
    for (const [n, text] of texts.entries()) {
      calls.push((n % 3 ? db('n2') : other)?.put(text));
      await sim.run(n % 20);
    }
    expect(await settle(sim, Promise.all(calls))).toHaveLength(200);
    expect(log).toEqual(texts);
  });

  it('L3: calls made just before and just after a long sleep both succeed', async () => {
    const { sim, db } = await start();
    const calls = db('n3')
      .slow(500)
      .then(() => db('n3').slow(1));
    await sim.run(300);
    sim.pause('n3');
    await sim.run(40_000);
    sim.resume('n3');
    expect(await settle(sim, calls)).toBe('n1');
  });

  async function beginTransaction(durationMs: number) {
    const cluster = await start();
    const transaction = withLeader(cluster.db('n3'), async (pinned) => {
      await pinned.put('begin');
      await cluster.sim.sleep(durationMs, { node: 'n3' });
      return pinned.put('commit');
    });
    await cluster.sim.run(1000);
    return { ...cluster, transaction };
  }

  it.each([
    ['frozen', 'freeze', 'thaw'],
    ['blocked', 'pause', 'resume'],
  ] as const)(
    'L13: a %s caller loses its scope, and cannot continue in it',
    async (_, stop, wake) => {
      const { sim, db, log, scopes, transaction } = await beginTransaction(2000);
      sim[stop]('n3');
      await sim.run(10_000);
      expect(scopes[0]?.signal.aborted).toBe(false);
      await sim.run(12_000);
      expect(scopes[0]?.signal.aborted).toBe(true);
      sim[wake]('n3');
      expect(await settle(sim, transaction)).toMatchObject({ code: 'interrupted' });
      expect(log).toEqual(['begin']);
      expect(await settle(sim, db('n3').put('again'))).toBe('n1');
    },
  );

  it('L13: a blocked caller loses its scope as quickly if the leader is hidden', async () => {
    const { sim, scopes } = await beginTransaction(2000);
    sim.throttle('n1', 60_000, { hasTimerWorker: true });
    sim.pause('n3');
    await sim.run(22_000);
    expect(scopes[0]?.signal.aborted).toBe(true);
  });

  it('L13: a slow caller keeps its scope across short pauses, and probes end with it', async () => {
    const { sim, transaction } = await beginTransaction(90_000);
    for (let count = 0; count < 5; count++) {
      sim.pause('n3');
      await sim.run(8000);
      sim.resume('n3');
      await sim.run(3000);
    }
    await sim.run(30_000);
    expect(await settle(sim, transaction)).toBe('n1');
    await sim.run(2000);
    const packets = intercept(sim, 'n1');
    await sim.run(30_000);
    expect(packets).toEqual([]);
  });

  it('L10: a reply from a replaced leader is rejected', async () => {
    const { sim, db } = await start();
    intercept(sim, 'n1', (packet) =>
      sim.node('n3').leadership.epoch === 1 && packet.messages.length > 0 ? null : packet,
    );
    const call = watch(db('n3').slow(10));
    await sim.run(500);
    sim.node('n1').engine.fenced(5);
    sim.node('n1').leadership.setCandidacy(false);
    await sim.run(15_000);
    expect(call()).toBe('interrupted');
  });

  it.each(['transfer', 'resign', 'withdraw'])(
    'L5: %s keeps the service open for a call of 8 s',
    async (how) => {
      const { sim, db, leadership } = await start();
      const running = db('n3').slow(8000);
      await sim.run(200);
      if (how === 'withdraw') leadership.setCandidacy(false);
      else void leadership[how as 'transfer']('n2');
      const calls = Promise.all([running, db('n3').slow(1), db('n2').slow(1)]);
      expect(await settle(sim, calls)).toEqual(['n1', 'n2', 'n2']);
    },
  );

  it('L5: a draining method can still call another service', async () => {
    const { sim, db, leadership } = await start();
    const outer = service(sim.node('n1'), 'outer', () => ({
      run: () => sim.sleep(500).then(() => db('n1').slow(1)),
    }));
    const call = outer.run();
    await sim.run(100);
    void leadership.transfer('n2');
    expect(await settle(sim, call)).toBe('n1');
  });

  it('L2, L5: a draining scope can await calls outside of it, which keep their order', async () => {
    const { sim, db, log, leadership } = await start();
    const transaction = withLeader(db('n3'), async (pinned) => {
      await pinned.put('a');
      void leadership.transfer('n2');
      return Promise.all([db('n3').put('b'), pinned.put('c')]);
    });
    expect([await settle(sim, transaction), log.join('')]).toEqual([['n1', 'n1'], 'abc']);
  });

  it('L5: a call that crosses leave() moves to the next leader', async () => {
    const { sim, db } = await start();
    await settle(sim, db('n3').slow(1));
    const call = db('n3').slow(1);
    sim.leave('n1');
    expect(await settle(sim, call)).toBe('n2');
  });

  it('L19: a reply leaves before a method starts that is not known to be quick', async () => {
    let countReplies = () => 0;
    const { sim, db } = simulateService(engine, () => ({
      quick: async () => 0,
      unknown: () => countReplies(),
    }));
    const burst = () => Array.from({ length: 64 }, () => db('n2').quick());
    await settle(sim, Promise.all(burst()));
    const packets = intercept(sim, 'n1');
    countReplies = () =>
      packets.flatMap(({ messages }) => messages).filter(({ type }) => type === 'result').length;
    await settle(sim, Promise.all(burst()));
    expect(packets.length).toBeLessThan(5);
    expect(await settle(sim, Promise.all([db('n2').quick(), db('n2').unknown()]))).toEqual([0, 65]);
  });

  it('L13: pinned calls share a scope that aborts when the callback ends', async () => {
    const { sim, db, scopes } = await start();
    const transaction = withLeader(db('n2'), async (pinned) => {
      await pinned.put('a');
      await db('n2').put('outside');
      await withLeader(pinned, (nested) => nested.put('b'));
      expect(scopes[0]?.signal.aborted).toBe(false);
      return pinned;
    });
    await sim.run(2000);
    expect(scopes).toEqual([scopes[0], undefined, scopes[0]]);
    expect(scopes[0]?.signal.aborted).toBe(true);
    expect(await settle(sim, (await transaction).put('late'))).toMatchObject({
      code: 'canceled',
    });
  });

  it.each([
    ['the leader crashes', 'interrupted', ['begin']],
    ['the caller crashes', 'pending', ['begin']],
    ['the leader hands over', 'n1', ['begin', 'commit']],
  ])('L13: a transaction is not torn when %s', async (event, outcome, statements) => {
    const { sim, db, log, scopes, leadership } = await start();
    const transaction = watch(
      withLeader(db('n3'), async (pinned) => {
        await pinned.put('begin');
        await sim.sleep(2000, { node: 'n3' });
        return pinned.put('commit');
      }),
    );
    await sim.run(1000);
    if (event === 'the leader hands over') void leadership.transfer('n2');
    else sim.crash(event === 'the leader crashes' ? 'n1' : 'n3');
    await sim.run(30_000);
    expect([transaction(), log]).toEqual([outcome, statements]);
    expect(scopes[0]?.signal.aborted).toBe(event !== 'the leader crashes');
  });

  it('L13: a scope whose first call is refused moves to the next leader', async () => {
    const { sim, db, leadership } = await start();
    void db('n3').slow(2000);
    await sim.run(200);
    void leadership.transfer('n2');
    const transaction = withLeader(db('n3'), async (pinned) => [
      await pinned.put('a'),
      await pinned.put('b'),
    ]);
    expect(await settle(sim, transaction)).toEqual(['n2', 'n2']);
  });
});
