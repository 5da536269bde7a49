// A member of a later release adds types and fields to its messages, and works beside this one.
import { describe, expect, it } from 'vitest';
import { state } from '../../../src/features/service/state.ts';
import {
  ENGINES,
  intercept,
  type SentPacket,
  settle,
  simulateService,
} from './simulated-service.ts';

/** Precedes each message with one of an unknown type, which takes a sequence number too. */
function grow({ messages, seq, ...header }: SentPacket) {
  const grown = messages.flatMap((message) => [
    { ...message, type: 'addedLater' },
    { ...message, addedLater: [1] },
  ]);
  return { ...header, addedLater: [1], seq: 2 * seq, messages: grown };
}

describe.each(ENGINES)('a later release over the %s engine', (engine) => {
  it.each(['n1', 'n2'])('L8a: calls, streams and states work if it runs on %s', async (later) => {
    const runs: string[] = [];
    const { sim, db } = simulateService(
      engine,
      () => ({
        write: (item: string) => runs.push(item),
        async *count() {
          yield* [1, 2, 3];
        },
      }),
      { nodes: 2 },
    );
    const packets = intercept(sim, later, grow);
    // The sender really runs this release, and has not counted the added messages.
    const other = later === 'n1' ? 'n2' : 'n1';
    intercept(sim, other, (packet) => ({ ...packet, ack: packet.ack / 2 }));

    const stateOn = (id: string) => state(sim.node(id), 'mood', 'unset');
    const [leader, follower] = [stateOn('n1'), stateOn('n2')];
    expect(await settle(sim, db('n2').write('a'))).toBe(1);
    expect(await settle(sim, Array.fromAsync(db('n2').count()))).toEqual([1, 2, 3]);
    void sim
      .node('n1')
      .leadership.lead((term) => leader.set(term, 'good'))
      .catch(() => undefined);
    await sim.runUntil(() => follower.value === 'good');

    expect(runs).toEqual(['a']);
    expect(packets.flatMap(({ messages }) => messages).length).toBeGreaterThan(3);
    const events = sim.ids.flatMap((id) => sim.node(id).events);
    expect(events.filter(({ type }) => type === 'violation' || type === 'fault')).toEqual([]);
  });
});
