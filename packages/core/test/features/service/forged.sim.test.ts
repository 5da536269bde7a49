import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Payloads } from '../../../src/features/service/protocol/payload.ts';
import { state } from '../../../src/features/service/state.ts';
import { SERVICE_CHANNEL } from '../../../src/node/channel.ts';
import type { Simulation } from '../../../src/testing/simulator/simulate.ts';
import {
  type CallContext,
  ENGINES,
  intercept,
  settle,
  simulateService,
  watch,
} from './simulated-service.ts';

const odd = fc.constantFrom<unknown>(
  null,
  undefined,
  'text',
  [],
  [[]],
  { toString: 1 },
  -1,
  0.5,
  1e300,
  Number.NaN,
);
/** Mostly valid values, so that messages get past validation. */
const likely = (...values: unknown[]) =>
  fc.oneof({ weight: 20, arbitrary: fc.constantFrom(...values) }, odd);
const TYPES =
  `call call call pull cancel release started refused interrupted streaming item result error
  opening opened failed closed catalog sync synced value ready constructor`.split(/\s+/);

const messages = fc.array(
  fc.record({
    type: likely(...TYPES),
    callId: likely(1, 2, 3),
    epoch: likely(1, 1, 1, 0, 2),
    activation: likely(1, 1, 1, 2),
    scopeId: likely(0, 1),
    requested: likely(0, 1, 1e9),
    service: likely('db'),
    method: likely('write', 'count', 'hang', 'nope', 'toString', '__proto__'),
    isRetry: likely(true, false),
    isReady: likely(true, false),
    reason: likely('resigned', 'stalled'),
    services: likely([['db', 0]], []),
    name: likely('n'),
    leader: likely('', 'z'),
    version: likely([1, 9, 'z'], [1e9, 9, 'z']),
    versions: likely([['n', [1, 9, 'z']]]),
    payload: fc.oneof(odd, fc.constant({ kind: 'error', name: { toString: 1 }, fields: 7 })),
  }),
  { minLength: 20, maxLength: 60 },
);

/**
 * Takes over a member's session with another, and returns a function that sends raw messages on it.
 */
function hijack(sim: Simulation, from: string, to: string) {
  const { engine } = sim.node(from);
  const send = engine.send.bind(engine);
  const payloads = new Payloads(engine.codec);
  intercept(sim, from, (packet, target) => (target === to || target === null ? null : packet));
  let seq = 0;
  return (message: { payload?: unknown; [field: string]: unknown }, header = {}) => {
    const payload = message.payload === null ? null : payloads.pack(message.payload, '', '');
    const packet = {
      generation: 9,
      epoch: 0,
      seq: seq++,
      ack: 0,
      round: 0,
      time: 0,
      echo: 0,
      messages: [{ ...message, payload }],
      ...header,
    };
    send({
      channel: SERVICE_CHANNEL,
      to,
      instance: null,
      data: engine.codec?.encode(packet, '') ?? packet,
      epoch: 0,
    });
  };
}

describe.each(ENGINES)('forged messages over the %s engine', (engine) => {
  const CALL = {
    type: 'call',
    callId: 1,
    epoch: 1,
    activation: 1,
    service: 'db',
    method: 'write',
    scopeId: 0,
    isRetry: false,
    requested: 0,
  };

  async function start() {
    const started: string[] = [];
    let itemCount = 0;
    const cluster = simulateService(engine, ({ id, sim }) => ({
      write: async (_: undefined, call: CallContext) => {
        started.push(call.id);
        await sim.sleep(1000, { node: id });
        return `${call.from.id} at ${id}`;
      },
      async *count() {
        for (let count = 1; count <= 40; count += 1) yield count;
      },
      async *endless() {
        while (true) yield ++itemCount;
      },
      hang: () => new Promise<never>(() => undefined),
    }));
    await cluster.sim.run(3000);
    return { ...cluster, started, itemCount: () => itemCount };
  }

  async function sum(items: AsyncIterable<number>): Promise<number> {
    let total = 0;
    for await (const item of items) total += item;
    return total;
  }

  it("L8: nothing that a follower sends affects other members' calls or states", async () => {
    const property = fc.property(messages, async (forged) => {
      const { sim, db } = await start();
      const victims = ['n1', 'n3'];
      const senders = victims.map((to) => hijack(sim, 'n2', to));
      const calls = Promise.all(victims.flatMap((id) => [db(id).write(), sum(db(id).count())]));
      for (const message of forged) {
        for (const send of senders) send(message);
        await sim.run(5);
      }
      expect(await settle(sim, calls)).toEqual(['n1 at n1', 820, 'n3 at n1', 820]);
      expect(victims.map((id) => state(sim.node(id), 'n', 'unset').value)).toEqual([
        'unset',
        'unset',
      ]);
    });
    await fc.assert(property, { numRuns: 30, seed: 1 });
  });

  it('L8: whatever a leader sends, its callers continue with the next one', async () => {
    const property = fc.property(messages, async (forged) => {
      const { sim, db } = await start();
      const send = hijack(sim, 'n1', 'n3');
      send({ ...CALL, type: 'opened' });
      for (const call of [db('n3').write(), sum(db('n3').count()), db('n3').hang()]) watch(call);
      for (const message of forged) {
        send(message);
        await sim.run(5);
      }
      sim.crash('n1');
      await sim.run(20_000);
      expect(await settle(sim, db('n3').write())).toBe('n3 at n2');
    });
    await fc.assert(property, { numRuns: 20, seed: 1 });
  });

  it('L8: a receipt with a payload does not pass for a result', async () => {
    const { sim, db } = await start();
    const send = hijack(sim, 'n1', 'n3');
    send({ ...CALL, type: 'opened', isSlow: false });
    const outcome = watch(db('n3').hang());
    await sim.run(100);
    send({ ...CALL, type: 'started', payload: 'forged' });
    await sim.run(1000);
    expect(outcome()).toBe('pending');
  });

  it('L8: malformed packet headers are ignored', async () => {
    const { sim, db } = await start();
    const send = hijack(sim, 'n2', 'n1');
    for (const field of [
      'epoch',
      'seq',
      'ack',
      'round',
      'poll',
      'nack',
      'messages',
      'generation',
    ]) {
      for (const value of [
        ...(await fc.sample(odd, { numRuns: 30, seed: 1 })),
        Number.MAX_SAFE_INTEGER,
      ]) {
        send(CALL, { [field]: value });
      }
    }
    expect(await settle(sim, db('n3').write())).toBe('n3 at n1');
  });

  it('M11a: data that is not a packet is reported as a violation', async () => {
    const { sim, db } = await start();
    const reports: string[] = [];
    sim.node('n1').addEventListener('violation', ({ peer, rule }) => {
      reports.push(`${peer} ${rule}`);
    });
    const { engine } = sim.node('n2');
    for (const data of [new Uint8Array([255, 255]), engine.codec?.encode({}, '') ?? {}]) {
      engine.send({ channel: SERVICE_CHANNEL, to: 'n1', instance: null, data, epoch: 0 });
    }
    await sim.run(500);
    expect(reports).toEqual(['n2 M11a', 'n2 M11a']);
    expect(await settle(sim, db('n2').write())).toBe('n2 at n1');
  });

  it("L10: a call runs only in its epoch, and under its sender's identity", async () => {
    const { sim, started } = await start();
    const send = hijack(sim, 'n2', 'n1');
    send({ ...CALL, callId: 1, epoch: 0 });
    send({ ...CALL, callId: 2, id: 'forged', from: 'n3' });
    await sim.run(500);
    expect(started).toEqual([`${sim.node('n2').instance}/db/2`]);
  });

  it('L8: a member has at most 10,000 calls running, and others are still served', async () => {
    const { sim, db, started } = await start();
    const send = hijack(sim, 'n2', 'n1');
    for (let callId = 1; callId <= 10_100; callId += 1) send({ ...CALL, callId });
    await sim.run(500);
    expect(started).toHaveLength(10_000);
    expect(await settle(sim, db('n3').write())).toBe('n3 at n1');
  });

  it('L8: a reader that requests everything but acknowledges nothing gets one session window', async () => {
    const { sim, itemCount } = await start();
    const send = hijack(sim, 'n2', 'n1');
    send({ ...CALL, method: 'endless' });
    send({ type: 'pull', callId: 1, requested: 1e9 });
    await sim.run(5000);
    expect(itemCount()).toBeGreaterThan(0);
    expect(itemCount()).toBeLessThanOrEqual(16_384);
  });
});
