import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/testing/index.ts';
import { NetworkHarness } from './network-harness.ts';

// 800 kbit/s is 100 bytes per millisecond, and the harness adds a latency of 10 ms.
describe('a bandwidth limit', () => {
  it.each([
    ['every node', undefined, undefined, [1_010, 1_010]],
    ['an upload', 'a', undefined, [1_010, 10]],
    ['a download', undefined, 'a', [10, 1_010]],
    ['one direction of a link', 'a', 'b', [1_010, 10]],
    ['another link', 'a', 'c', [10, 10]],
  ])('on %s delays messages by their size', (_, from, to, expected) => {
    const { bandwidth, send, timeUntil } = network();
    bandwidth.limit(800, from, to);
    send('a', 'b', 100_000);
    const there = timeUntil('b', 1);
    send('b', 'a', 100_000);
    expect([there, timeUntil('a', 1)]).toEqual(expected);
  });

  it("is shared evenly by a node's links", () => {
    const { bandwidth, send, timeUntil } = network();
    bandwidth.limit(800, 'a');
    send('a', 'b', 1_000_000);
    send('a', 'c', 100_000);
    expect(timeUntil('c', 1)).toBe(2_020);
    expect(timeUntil('b', 1)).toBe(11_010 - 2_020);
  });

  it('lets a control message overtake all but 128 KiB of data', () => {
    const { bandwidth, send, sizes, timeUntil } = network();
    bandwidth.limit(800);
    expect(send('a', 'b', 1_000)).toBe('sent');
    expect(send('a', 'b', 1_000_000)).toBe('queued');
    send('a', 'b', 2);
    send('a', 'b', 1, 'control');
    expect(timeUntil('b', 2)).toBeLessThan(1_330);
    timeUntil('b', 4);
    expect(sizes('b')).toEqual([1_000, 1, 1_000_000, 2]);
  });

  it('drops data beyond the 16 MiB that a link can queue', () => {
    const { bandwidth, send } = network();
    bandwidth.limit(800);
    const results = [9e6, 9e6, 1].map((bytes) => send('a', 'b', bytes));
    expect(results).toEqual(['queued', 'dropped', 'queued']);
  });

  it('can be lifted in the middle of a message, without reordering', () => {
    const { harness, bandwidth, send, sizes, timeUntil } = network();
    bandwidth.limit(800);
    send('a', 'b', 1_000_000);
    harness.run(1_000);
    bandwidth.limit(Infinity);
    send('a', 'b', 1);
    expect(timeUntil('b', 2)).toBeLessThan(30);
    expect(sizes('b')).toEqual([1_000_000, 1]);
  });

  it.each(['crashes', 'closes', 'reconnects'])('loses the queue if the sender %s', (how) => {
    const { harness, bandwidth, stations, send, sizes } = network();
    bandwidth.limit(800);
    send('a', 'b', 1_000_000);
    if (how === 'crashes') stations.a.platform.stop();
    else if (how === 'closes') void stations.a.transport.close();
    else harness.network.reconnect('a', 'b');
    harness.run(20_000);
    expect(sizes('b')).toEqual([]);
    expect(harness.scheduler.size).toBe(0);
  });

  it('is an option of simulate(), and can be changed for one node', async () => {
    const sim = simulate({ seed: 1, nodes: 2, bandwidthKbps: 800 });
    await sim.run(3_000);
    const transfer = () => {
      const before = sim.stats('n2').bytesReceived;
      sim.node('n1').channel('files').broadcast(new Uint8Array(50_000));
      return sim.runUntil(() => sim.stats('n2').bytesReceived > before + 50_000);
    };
    expect(await transfer()).toBeCloseTo(520, -2);
    sim.net.bandwidth(400, { node: 'n2' });
    expect(await transfer()).toBeCloseTo(1_020, -2);
    sim.net.bandwidth(Infinity);
    expect(await transfer()).toBeLessThan(31);
  });

  it('rejects invalid rates and places', () => {
    const { net } = simulate({ seed: 1 });
    expect(() => simulate({ seed: 1, bandwidthKbps: 0 })).toThrow('bandwidthKbps must be from 1');
    expect(() => simulate({ seed: 1, bandwidthKbps: 1, engine: 'tabs' })).toThrow("engine: 'mesh'");
    expect(() => net.bandwidth(NaN)).toThrow(RangeError);
    expect(() => net.bandwidth('1' as never)).toThrow(TypeError);
    expect(() => net.bandwidth(1, { to: 'n9' })).toThrow('got n9');
    expect(() => net.bandwidth(1, { id: 'n1' } as never)).toThrow('id');
    expect(() => net.bandwidth(1, { node: 'n1', to: 'n2' })).toThrow('not both');
  });
});

type Id = 'a' | 'b' | 'c';

function network() {
  const harness = new NetworkHarness();
  const stations = { a: harness.station('a'), b: harness.station('b'), c: harness.station('c') };
  harness.run(50);
  const sizes = (id: Id) => stations[id].recorder.of('message').map(({ bytes }) => bytes.length);
  return {
    harness,
    bandwidth: harness.network.bandwidth,
    stations,
    sizes,
    send(from: Id, to: Id, bytes: number, lane: 'control' | 'data' = 'data') {
      const { transport } = stations[from];
      return transport.send(transport.linkTo(to)?.key ?? '', new Uint8Array(bytes), lane);
    },
    /** Returns how long it takes until a node has `count` messages, to the nearest 10 ms. */
    timeUntil(id: Id, count: number) {
      let ms = 0;
      for (; sizes(id).length < count && ms < 60_000; ms += 1) harness.run(1);
      return Math.round(ms / 10) * 10;
    },
  };
}
