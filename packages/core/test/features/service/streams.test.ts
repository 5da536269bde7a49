import { describe, expect, it } from 'vitest';
import { eventStream } from '../../../src/features/service/index.ts';
import {
  type CallContext,
  ENGINES,
  type FactoryContext,
  intercept,
  settle,
  simulateService,
  watch,
} from './simulated-service.ts';

describe.each(ENGINES)('streams over the %s engine', (engine) => {
  /** Generators that record their progress. */
  function bench(idempotent: readonly 'count'[] = []) {
    const log: string[] = [];
    const open = ({ id, sim }: FactoryContext) => ({
      count: async function* (to: number, call: CallContext) {
        try {
          for (let count = 1; count <= to; count += 1) {
            log.push(`${id} ${count}`);
            yield count;
          }
          if (to < 0) throw Object.assign(new Error('below zero'), { code: 'low' });
          // Simulates waiting for an event that never fires.
          if (to === 7) await sim.sleep(1_000_000, { node: id });
        } finally {
          log.push(`${id} ends${call.signal.aborted ? ', told so' : ''}`);
        }
      },
      ping: () => 'pong',
    });
    return { log, ...simulateService(engine, open, { idempotent }) };
  }

  /** Collects up to `most` items, pausing after each. */
  function read(items: AsyncIterable<unknown>, most = 1000, pause = () => Promise.resolve()) {
    const taken: unknown[] = [];
    const end = async () => {
      for await (const item of items) {
        taken.push(item);
        if (taken.length === most) break;
        await pause();
      }
      return 'end';
    };
    return { taken, end: watch(end()) };
  }

  it('L7: every member can read a generator until it returns or throws', async () => {
    const { sim, db, log } = bench();
    const readers = sim.ids.map((id) => read(db(id).count(50)));
    const failing = read(db('n2').count(-1));
    await sim.run(10_000);
    for (const { taken, end } of readers) {
      expect(taken).toEqual(Array.from({ length: 50 }, (_, index) => index + 1));
      expect(end()).toBe('end');
    }
    expect(failing.end()).toBe('low');
    expect(log.filter((line) => line.endsWith('ends'))).toHaveLength(4);
  });

  it.each([
    ['numbers', () => 0, 32_768],
    ['strings', () => 'x'.repeat(100_000), 21],
    ['nested bytes', () => ({ rows: new Map([[1, new Uint8Array(100_000)]]) }), 21],
  ])('L7: a generator of %s runs about 2 MiB ahead of a slow reader', async (_, create, most) => {
    let produced = 0;
    const { sim, db } = simulateService(engine, () => ({
      async *endless() {
        for (; ; produced += 1) yield create();
      },
    }));
    const { taken } = read(db('n2').endless(), 1000, () => sim.sleep(100));
    await sim.run(10_000);
    expect(taken.length).toBeGreaterThan(50);
    expect(produced - taken.length).toBeGreaterThan(most / 2);
    expect(produced - taken.length).toBeLessThanOrEqual(most + 1);
  });

  function backlog(length: number) {
    const cursors: number[] = [];
    const open = () => ({
      after: (cursor: number) =>
        eventStream<number>((emit, _fail, end) => {
          cursors.push(cursor);
          for (let item = cursor + 1; item <= length; item += 1) emit(item);
          end();
          return () => undefined;
        }),
    });
    const all = Array.from({ length }, (_, index) => index + 1);
    return { cursors, all, ...simulateService(engine, open) };
  }

  it('L7: a reader that is waiting gets its first items without a pull', async () => {
    const { sim, db, all } = backlog(5000);
    await sim.run(5000);
    const isPull = ({ type }: { type: string }) => type === 'pull';
    intercept(sim, 'n2', (packet) => (packet.messages.some(isPull) ? null : packet));
    const { taken } = read(db('n2').after(0), Infinity);
    await sim.run(1000);
    expect(taken).toEqual(all);
  });

  it('L7: a burst travels in batches', async () => {
    const { sim, db, all } = backlog(5000);
    await sim.run(5000);
    const packets = [intercept(sim, 'n1'), intercept(sim, 'n2')];
    const { taken, end } = read(db('n2').after(0), Infinity);
    await sim.run(1000);
    expect([taken, end()]).toEqual([all, 'end']);
    expect(packets.flat().flatMap(({ messages }) => messages).length).toBeLessThan(40);
  });

  it('L7: a burst of events that are already queued as tasks does not overflow', async () => {
    const all = Array.from({ length: 2000 }, (_, index) => index);
    const { sim, db } = simulateService(engine, ({ id, sim }) => ({
      events: () =>
        eventStream<number>(
          (emit) => {
            for (const item of all) void sim.sleep(500, { node: id }).then(() => emit(item));
            return () => undefined;
          },
          { maxBuffered: 100 },
        ),
    }));
    const { taken, end } = read(db('n2').events(), all.length);
    await sim.run(10_000);
    expect([taken, end()]).toEqual([all, 'end']);
  });

  it('L12: a stream that overflows continues from its cursor, or ends without skipping', async () => {
    const { sim, db, cursors, all } = backlog(25_000);
    const resumed = read(db('n2').after(0, { resume: (last) => last }), Infinity);
    await sim.run(8000);
    expect([resumed.taken, resumed.end(), cursors]).toEqual([all, 'end', [0, 10_000, 20_000]]);
    const plain = read(db('n2').after(0), Infinity);
    await sim.run(2000);
    expect([plain.taken, plain.end()]).toEqual([all.slice(0, 10_000), 'overflow']);
  });

  it('L7: a late reader misses no items, even if the generator has finished', async () => {
    const { sim, db } = bench();
    await sim.run(5000);
    const streams = [db('n2').count(16), db('n2').count(40)];
    await sim.run(2000);
    const readers = streams.map((items) => read(items));
    await sim.run(2000);
    expect(readers.map(({ taken, end }) => [taken.length, end()])).toEqual([
      [16, 'end'],
      [40, 'end'],
    ]);
  });

  it('L7: the generator ends when its reader breaks or leaves', async () => {
    const { sim, db, log } = bench();
    await sim.run(5000);
    const { taken, end } = read(db('n2').count(1000), 3);
    await sim.run(1000);
    expect(taken).toEqual([1, 2, 3]);
    expect(end()).toBe('end');
    expect(log.at(-1)).toBe('n1 ends, told so');
    read(db('n3').count(1000), 1000, () => sim.sleep(100, { node: 'n3' }));
    await sim.run(1000);
    sim.leave('n3');
    await sim.run(2000);
    expect(log.filter((line) => line.includes('ends'))).toHaveLength(2);
  });

  it('L7: an idle stream can outlast the call timeout', async () => {
    const { sim, db } = bench();
    const { taken, end } = read(db('n2').count(7));
    await sim.run(120_000);
    expect([taken.length, end()]).toEqual([7, 'pending']);
  });

  it('L7: a stream ends with its leader or restarts on the next one', async () => {
    for (const act of ['crash', 'transfer', 'pause'] as const) {
      for (const idempotent of [[], ['count']] as const) {
        const { sim, db } = bench(idempotent as never);
        await sim.run(5000);
        const { taken, end } = read(db('n3').count(7));
        await sim.run(1000);
        if (act === 'transfer') void sim.node('n1').leadership.transfer('n2');
        else sim[act]('n1');
        await sim.run(20_000);
        const once = [1, 2, 3, 4, 5, 6, 7];
        expect(taken).toEqual(idempotent.length > 0 ? [...once, ...once] : once);
        expect(end()).toBe(idempotent.length > 0 ? 'pending' : 'interrupted');
      }
    }
  });

  it('L7: break releases a quiet generator that ignores its signal', async () => {
    const { sim, db, log } = bench();
    read(db('n2').count(7), 7);
    await sim.run(6000);
    expect(log.at(-1)).toBe('n1 ends, told so');
  });

  it('L7: return() during a pending next() ends the read and aborts call.signal', async () => {
    let signal: AbortSignal | undefined;
    const { sim, db } = simulateService(engine, () => ({
      async *quiet(_: undefined, call: CallContext) {
        ({ signal } = call);
        yield await new Promise(() => undefined);
      },
    }));
    const reader = db('n2').quiet()[Symbol.asyncIterator]();
    const next = watch(reader.next());
    await sim.run(5000);
    expect(signal?.aborted).toBe(false);
    await reader.return?.();
    await sim.run(500);
    expect([next(), signal?.aborted]).toEqual([{ done: true, value: undefined }, true]);
  });

  it('L7: a stream recovers from the loss of an entire window', async () => {
    const { sim, db } = bench();
    const { taken, end } = read(db('n2').count(100));
    await sim.runUntil(() => taken.length >= 20);
    const until = sim.now + 2000;
    intercept(sim, 'n1', (packet) => (sim.now < until ? null : packet));
    await sim.run(5000);
    expect([taken, end()]).toEqual([Array.from({ length: 100 }, (_, index) => index + 1), 'end']);
  });

  it('L12: resume continues without gaps or duplicates across many crashes', async () => {
    const { sim, db } = simulateService(
      engine,
      () => ({
        async *after(cursor: number) {
          for (let item = cursor + 1; item <= 200; item += 1) yield item;
        },
      }),
      { nodes: 7 },
    );
    const { taken, end } = read(db('n7').after(0, { resume: (last) => last }), 1000, () =>
      sim.sleep(10),
    );
    for (let crashes = 1; crashes <= 5; crashes += 1) {
      await sim.runUntil(() => taken.length >= 30 * crashes);
      sim.crash(`n${crashes}`);
    }
    await sim.runUntil(() => end() !== 'pending');
    expect(taken).toEqual(Array.from({ length: 200 }, (_, index) => index + 1));
  });

  it("L12: a stream's timeout counts from the loss of its leader", async () => {
    const { sim, db } = bench(['count']);
    const { end } = read(db('n3').count(7));
    await sim.run(28_000);
    for (const id of ['n3', 'n2', 'n1']) sim.node(id).leadership.setCandidacy(false);
    await sim.run(29_000);
    expect(end()).toBe('pending');
    await sim.run(2000);
    expect(end()).toBe('timeout');
  });

  it('L7: a stream survives an async wrapper, and a plain result cannot be iterated', async () => {
    const { sim, db } = bench();
    const stream = await settle(sim, (async () => db('n2').count(2))());
    const readers = [read(stream as AsyncIterable<number>), read(db('n2').ping() as never)];
    await sim.run(2000);
    expect(readers.map(({ taken, end }) => [taken, end()])).toEqual([
      [[1, 2], 'end'],
      [[], 'TypeError'],
    ]);
  });

  it('L7: a stream times out if no leader is elected', async () => {
    const { sim, db } = simulateService(
      engine,
      ({ id }) => ({
        count: async function* () {
          yield id;
        },
      }),
      {
        nodes: [{ id: 'n1', candidate: false }],
      },
    );
    const { end } = read(db('n1').count());
    await sim.run(31_000);
    expect(end()).toBe('timeout');
  });
});

// Between devices, the codec decides what can be sent, and an item's size is that of its bytes.
it('L7: measuring a sparse array does not block the leading tab', async () => {
  const { sim, db } = simulateService('tabs', () => ({
    async *rows() {
      yield Object.assign([], { 400000000: 'row' });
    },
  }));
  const ids: string[] = [];
  const read = async () => {
    for await (const rows of db('n2').rows()) ids.push(...Object.keys(rows));
  };
  const startedAt = process.cpuUsage();
  void read();
  await sim.run(5000);
  expect(ids).toEqual(['400000000']);
  expect(process.cpuUsage(startedAt).user).toBeLessThan(2_000_000);
});
