import { concat } from '@doyen/core/internal';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Environment } from '../../src/replicated/protocol/environment.ts';
import { TRANSFER_KINDS, type TransferKind } from '../../src/replicated/protocol/messages.ts';
import { encodeFrame, type Header } from '../../src/replicated/transfer/frames.ts';
import { pack, unpack } from '../../src/replicated/transfer/packing.ts';
import { TransferPeer } from '../../src/replicated/transfer/peer.ts';
import { noise } from './noise.ts';
import { drive, room } from './room.ts';
import { codesOf, MiB, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

const bytesOf = (text: string) => new TextEncoder().encode(text);
const instruction = (...fields: number[]) => {
  const view = new DataView(new ArrayBuffer(16));
  for (const [at, field] of fields.entries()) view.setUint32(4 * at, field);
  return new Uint8Array(view.buffer);
};

describe('packing', () => {
  const rows = JSON.stringify(range(800).map((id) => ({ id, isDone: false, label: 'unnamed' })));
  const sources = [noise(30_000, 1), rows, 'x'.repeat(30_000)].map(bytesOf);

  test('R31: restores any mix of sources and new bytes, and sends little of the sources', async () => {
    const piece = fc.tuple(
      fc.nat(2),
      fc.nat(20_000),
      fc.integer({ min: 8000, max: 10_000 }),
      fc.uint8Array(),
    );
    await fc.assert(
      fc.property(fc.array(piece, { minLength: 1, maxLength: 5 }), (pieces) => {
        const message = concat(
          pieces.flatMap(([source, start, length, fresh]) => [
            fresh,
            (sources[source] as Uint8Array).subarray(start, start + length),
          ]),
        );
        const packed = pack(message, sources) ?? expect.fail('Nothing was packed');
        expect(packed.length).toBeLessThan(300 * pieces.length);
        expect(Buffer.compare(unpack(packed, sources), message)).toBe(0);
      }),
    );
  });

  test('leaves an unrelated message alone', () => {
    expect(pack(bytesOf(noise(30_000, 2)), sources)).toBeNull();
  });

  test.each([
    ['a truncated instruction', new Uint8Array(15)],
    ['missing literal bytes', instruction(1, 0, 0, 0)],
    ['an unknown source', instruction(0, 3, 0, 300)],
    ['a run beyond its source', instruction(0, 0, 29_900, 300)],
    ['tiny runs', concat([instruction(0, 0, 0, 1), instruction(0, 0, 0, 1)])],
    ['an expansion beyond 16 MiB', concat(range(600).map(() => instruction(0, 0, 0, 30_000)))],
  ])('R18: rejects %s', (_, packed) => {
    expect(() => unpack(packed, sources)).toThrow(RangeError);
  });
});

describe('frames', () => {
  const part = (fields: object, text = '') => {
    const header = { type: 'part', kind: 'calls', id: 1, round: 0, offset: 0, total: text.length };
    return encodeFrame('list', { ...header, ...fields } as Header, bytesOf(text));
  };

  test.each([
    ['an unknown kind', part({ kind: 'hello' })],
    ['an oversized transfer', part({ total: 16 * MiB + 1 })],
    ['a negative offset', part({ offset: -1 })],
    ['more bytes than announced', part({ total: 1 }, 'ab')],
    ['a tiny part', part({ total: 100 }, 'a')],
    ['too many sources', part({ sources: range(9) })],
    ['a malformed message', part({}, '["list",{}]')],
    ['a message about another state', part({}, '["other",{"type":"absent"}]')],
    ['a malformed packed message', part({ sources: [] }, 'abc')],
  ])('R18: %s is reported and changes nothing', async (_, frame) => {
    const { sim, add, leader, followers } = await room('devices', { nodes: 2 });
    new Wiretap(sim).inject(followers[0], leader, frame);
    await sim.run(1000);
    expect(codesOf(sim, leader, 'violation')).toEqual(['R18']);
    expect(await add(followers[0], 'a')).toBe(1);
  });

  test('D7b: the unfinished messages of all members share one limit', async () => {
    const { sim, leader, followers } = await room('devices', { nodes: 5 });
    const wire = new Wiretap(sim);
    for (const id of followers) wire.inject(id, leader, part({ total: 16 * MiB }));
    await sim.run(1000);
    expect(wire.packets.filter(({ text }) => text.includes('part-ack'))).toHaveLength(2);
  });

  test('R18: random frames never throw, and large calls work afterward', async () => {
    const { sim, list, leader, followers } = await room('devices', { nodes: 2 });
    const wire = new Wiretap(sim);
    const number = fc.constantFrom(-1, 0, 1, 2, 2048, 4096, 16 * MiB, 2 ** 53 - 1);
    const header = fc.record({
      type: fc.constantFrom('part', 'part-ack'),
      kind: fc.constantFrom('accept', 'calls', 'input'),
      ...Object.fromEntries(
        ['id', 'round', 'offset', 'total', 'received'].map((key) => [key, number]),
      ),
      sources: fc.option(fc.array(number, { maxLength: 2 }), { nil: undefined }),
      problem: fc.constantFrom(undefined, 'gap', 'source'),
    });
    for (const [fields, length] of await fc.sample(fc.tuple(header, fc.constantFrom(0, 2048)), 500))
      wire.inject(followers[0], leader, part(fields, 'x'.repeat(length)));
    await sim.run(21_000);
    expect(codesOf(sim, leader, 'fault')).toEqual([]);
    expect(await drive(sim, list(followers[0]).actions.add(noise(100_000, 1)))).toBe(1);
  });

  test('R31: a step is sent in full to a member that no longer has its input', async () => {
    const { sim, list, add, leader, followers } = await room('devices');
    const [member] = followers;
    const text = noise(100_000, 1);
    await add(leader, text);
    await sim.run(1000);
    await drive(sim, list(member).forget());
    const wire = new Wiretap(sim);
    await drive(sim, list(member).ready());
    expect(list(member).value).toEqual([text]);
    expect(wire.packets.filter((each) => each.text.includes('"problem":"source"'))).not.toEqual([]);
    expect(codesOf(sim, member, 'violation')).toEqual([]);
  });
});

describe('R18: unfinished downloads', () => {
  function receiver() {
    const peer: TransferPeer = new TransferPeer({ now: () => 0 } as Environment, {
      acceptsPacking: true,
      admitUpload: () => true,
      sendFrame: () => undefined,
      onProgress: () => undefined,
      allDownloads: () => [...peer.downloads.values()],
    });
    const receive = (kind: TransferKind, offset: number, length: number) => {
      const bytes = new Uint8Array(length);
      peer.receive({ type: 'part', kind, id: 1, round: 0, offset, total: 16 * MiB, bytes });
    };
    const parts = () => [...peer.downloads.values()].flatMap((each) => each.parts);
    return { receive, parts };
  }

  test('count toward the limit from their first, empty part', () => {
    const { receive, parts } = receiver();
    for (const length of [0, 2048]) for (const kind of TRANSFER_KINDS) receive(kind, 0, length);
    expect(parts()).toHaveLength(2);
  });

  test.each([1, 2048])('keep little of parts that overlap except for %i bytes', (stride) => {
    const { receive, parts } = receiver();
    for (const at of range(100)) receive('calls', at * stride, 60_000);
    const received = 60_000 + 99 * stride;
    const kept = parts().reduce((sum, { buffer }) => sum + buffer.byteLength, 0);
    expect(kept).toBeLessThanOrEqual(received);
    expect(parts().length).toBeLessThanOrEqual(received / 2048);
  });
});
