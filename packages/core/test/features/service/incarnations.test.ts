// What is meant for one incarnation of a member must not reach the next, which has the same id.
import { describe, expect, it } from 'vitest';
import {
  eventsOf,
  resendAfterRestart,
  settled,
} from '../../../../../test-support/simulated-cluster.ts';
import { service } from '../../../src/features/service/index.ts';
import { JOB_CHANNEL, SERVICE_CHANNEL } from '../../../src/node/channel.ts';
import { ENGINES, intercept, settle, simulateService } from './simulated-service.ts';

describe.each(ENGINES)('over the %s engine', (engine) => {
  async function start() {
    const { sim, db } = simulateService(engine, () => ({ echo: (text: string) => text }));
    expect(await settle(sim, db('n2').echo('first'))).toBe('first');
    return { sim, db };
  }

  it("M1a: a session's packets do not reach a restarted member", async () => {
    const { sim, db } = await start();
    const route = { from: 'n1', to: 'n2', channel: SERVICE_CHANNEL };
    const call = () => settle(sim, db('n2').echo('second'));

    expect(await resendAfterRestart(sim, route, call)).toEqual(['dropped']);
    expect(await settle(sim, db('n2').echo('third'))).toBe('third');
  });

  it('M1a: neither does the answer of a member that has no services', async () => {
    const sim = await settled({ engine });
    const route = { from: 'n1', to: 'n2', channel: SERVICE_CHANNEL };
    const call = () => void service(sim.node('n2'), 'db', () => ({}));

    expect(await resendAfterRestart(sim, route, call)).toEqual(['dropped']);
  });

  it("M1a: neither does the leader's reason for keeping a job waiting", async () => {
    const sim = await settled({ engine });
    service(sim.node('n1'), 'db', () => ({}));
    const route = { from: 'n1', to: 'n2', channel: JOB_CHANNEL };
    const askForJob = () => {
      sim
        .node('n2')
        .leadership.lead(() => undefined)
        .catch(() => undefined);
      return sim.run(20_000);
    };

    expect(await resendAfterRestart(sim, route, askForJob)).toEqual(['dropped']);
  });

  it.each([
    ['n1', 'n2'],
    ['n2', 'n1'],
  ])('L2a: the largest generation from %s leaves room for another session', async (from, to) => {
    const { sim, db } = await start();
    await sim.run(2000);
    let isForged = false;
    const packets = intercept(sim, from, (packet, target) => {
      if (isForged || target !== to) return packet;
      isForged = true;
      return { ...packet, generation: Number.MAX_SAFE_INTEGER };
    });

    await settle(sim, db('n2').echo('may be interrupted'));
    await sim.run(2000);
    expect(await settle(sim, db('n2').echo('last'))).toBe('last');

    await sim.run(2000);
    const count = packets.length;
    await sim.run(10_000);
    expect(packets).toHaveLength(count);
  });

  it.each([
    { lie: 'that were never sent', extra: 5 },
    { lie: 'that were lost', extra: 1 },
  ])('L2a: an acknowledgment of messages $lie starts a new session', async ({ extra }) => {
    const { sim, db } = await start();
    await sim.run(2000);
    let isLosing = true;
    const packets = intercept(sim, 'n2', (packet) =>
      isLosing ? { ...packet, messages: [] } : packet,
    );
    intercept(sim, 'n1', (packet, to) => {
      const hasLostCall = packets.some(({ messages }) => messages.length > 0);
      if (to !== 'n2' || !isLosing || !hasLostCall) return packet;
      isLosing = false;
      return { ...packet, ack: packet.ack + extra, nack: null };
    });
    void db('n2')
      .echo('lost')
      .catch(() => undefined);
    await sim.run(2000);

    await settle(sim, db('n2').echo('may be interrupted'));
    expect(await settle(sim, db('n2').echo('last'))).toBe('last');
    expect(eventsOf(sim, 'n2', 'violation')).toHaveLength(1);

    await sim.run(2000);
    const count = packets.length;
    await sim.run(10_000);
    expect(packets).toHaveLength(count);
  });
});
