import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  CodecError,
  fromBytes,
  MAX_SKIPPED_BYTES,
  text,
  toBytes,
  UnknownTypeError,
} from '../../../../../src/engines/mesh/machine/wire/fields.ts';
import type { Message } from '../../../../../src/engines/mesh/machine/wire/message.ts';
import {
  decode,
  encode,
  MAX_BIRTH,
  MAX_EXTRA_BYTES,
  MAX_STARTED_AT,
} from '../../../../../src/engines/mesh/machine/wire/message.ts';
import {
  CLAIM_REASONS,
  compareRecords,
  RECORD_STATUSES,
} from '../../../../../src/engines/mesh/machine/wire/record.ts';

const name = fc.string({ minLength: 1, maxLength: 30, unit: 'binary' });
const count = fc.maxSafeNat();
const stamp = fc.integer({ min: 0, max: MAX_STARTED_AT });
const record = fc.record({
  id: name,
  instance: name,
  birth: fc.integer({ min: 0, max: MAX_BIRTH }),
  incarnation: fc.nat(2 ** 31 - 1),
  startedAt: stamp,
  status: fc.constantFrom(...RECORD_STATUSES),
  candidate: fc.boolean(),
  claimed: count,
  reason: fc.constantFrom(...CLAIM_REASONS),
  succeeds: count,
  yielded: count,
  nodeCount: count,
  createdAt: count,
  sideSize: fc.nat(1024),
  hidden: fc.boolean(),
  hasJob: fc.boolean(),
  failedTurns: count,
  meta: fc.oneof(
    fc.constant(''),
    fc.json({ maxDepth: 1 }).filter((text) => text.length < 200),
  ),
});
const digest = fc.nat(2 ** 28 - 1);
const bytes = fc.uint8Array({ maxLength: 200 });
const of = <T extends Message['type']>(type: T) => fc.constant(type);

const messages: fc.Arbitrary<Message> = fc.oneof(
  fc.record({
    type: of('hello'),
    fingerprint: name,
    known: fc.boolean(),
    self: record,
    records: fc.array(record, { maxLength: 4 }),
  }),
  fc.record({ type: of('ping'), sequence: count, digest }),
  fc.record({ type: of('beat'), sequence: count, digest }),
  fc.record({ type: of('unheard'), sequence: count, digest }),
  fc.record({ type: of('lost'), instance: name }),
  fc.record({ type: of('pong'), sequence: count, digest, claim: digest }),
  fc.record({ type: of('records'), records: fc.array(record, { maxLength: 4 }) }),
  fc.record({ type: of('transfer'), epoch: count }),
  fc.record({
    type: of('relay'),
    origin: name,
    target: name,
    sequence: count,
    hops: fc.nat(255),
    payload: bytes,
  }),
  fc.record({
    type: of('channel'),
    channel: name,
    base: count,
    sequence: count,
    epoch: count,
    data: bytes,
  }),
);

describe('codec', () => {
  it('M11: round-trips every message', async () => {
    await fc.assert(
      fc.property(messages, (message) => {
        expect(decode(encode(message))).toEqual(message);
      }),
      { numRuns: 2000 },
    );
  });

  it('M11: arbitrary bytes either decode or throw CodecError', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), (input) => {
        try {
          decode(input);
        } catch (error) {
          expect(error).toBeInstanceOf(CodecError);
        }
      }),
      { numRuns: 5000 },
    );
  });

  it('M11: rejects a message that is truncated', async () => {
    await fc.assert(
      fc.property(messages, (message) => {
        const whole = encode(message);
        for (let length = 0; length < whole.length; length++) {
          expect(() => decode(whole.subarray(0, length))).toThrow(CodecError);
        }
      }),
      { numRuns: 200 },
    );
  });

  it('M11c: skips any trailing bytes', async () => {
    await fc.assert(
      fc.property(messages, bytes, (message, tail) => {
        expect(decode(Uint8Array.of(...encode(message), ...tail))).toEqual(message);
      }),
      { numRuns: 2000 },
    );
  });

  it('M11c: skips at most 16 KiB, and does not keep those bytes in memory', () => {
    const data = Uint8Array.of(1, 2);
    const known = encode({ type: 'channel', channel: 'a', base: 0, sequence: 1, epoch: 0, data });
    const unknown = known.slice(0, 2).fill(200, 1);
    const pad = (head: Uint8Array, count: number) => Buffer.concat([head, Buffer.alloc(count)]);

    const message = decode(pad(known, MAX_SKIPPED_BYTES)) as Message<'channel'>;
    expect(new Uint8Array(message.data.buffer)).toEqual(data);
    expect(() => decode(pad(unknown, MAX_SKIPPED_BYTES))).toThrow(UnknownTypeError);
    for (const head of [known, unknown]) {
      expect(() => decode(pad(head, MAX_SKIPPED_BYTES + 1))).toThrow('unknown bytes');
    }
  });

  it('M11d: each record keeps its own extra, also if more fields follow', async () => {
    const [self, other] = await fc.sample(record, { numRuns: 2 });
    if (!self || !other) throw new Error('no samples');
    const records = [other, { ...other, extra: '{"b":"é"}' }];
    for (const message of [
      { type: 'records', records },
      { type: 'hello', fingerprint: 'f', known: true, self: { ...self, extra: '{}' }, records },
    ] as const) {
      expect(decode(Uint8Array.of(...encode(message), 7, 7))).toEqual(message);
    }
  });

  it.each(['{', '7', `{"a":"${'x'.repeat(MAX_EXTRA_BYTES)}"}`])(
    'M11d: an extra that is not a small JSON object is skipped, and not kept (%#)',
    async (extra) => {
      const records = await fc.sample(record, { numRuns: 1 });
      const sent = encode({
        type: 'records',
        records: records.map((each) => ({ ...each, extra })),
      });
      expect(decode(sent)).toEqual({ type: 'records', records });
    },
  );

  it('M2, M11d: extra orders only records that are otherwise equal', async () => {
    for (const sample of await fc.sample(record, { numRuns: 5 })) {
      const plain = { ...sample, hidden: false };
      const grown = { ...plain, extra: '{}' };
      const hidden = { ...plain, hidden: true };
      expect([compareRecords(plain, grown), compareRecords(grown, plain)]).toEqual([-1, 1]);
      expect([compareRecords(grown, hidden), compareRecords(hidden, grown)]).toEqual([-1, 1]);
    }
  });

  it('M11: never reads outside the message in a shared buffer', async () => {
    await fc.assert(
      fc.property(messages, fc.nat(40), (message, cut) => {
        const whole = encode(message);
        const length = Math.max(0, whole.length - 1 - cut);
        const buffer = new Uint8Array(whole.length + 64).fill(1);
        buffer.set(whole, 8);
        expect(() => decode(buffer.subarray(8, 8 + length))).toThrow(CodecError);
      }),
      { numRuns: 500 },
    );
  });

  it.each([{ sideSize: 1025 }, { nodeCount: 2 ** 53 }, { createdAt: 2 ** 53 }])(
    'E19: a remote weight of %o is rejected',
    async (weight) => {
      const records = (await fc.sample(record, 1)).map((valid) => ({ ...valid, ...weight }));
      expect(() => decode(encode({ type: 'records', records }))).toThrow('number exceeds');
    },
  );

  it('M11: rejects huge counts and lengths before allocating', () => {
    const huge = [255, 255, 255, 255, 255, 255, 255, 15];
    for (const type of [3, 5, 9, 10]) {
      expect(() => decode(Uint8Array.of(4, type, ...huge))).toThrow(CodecError);
    }
    expect(() => decode(Uint8Array.of(1, 1))).toThrow('version');
    expect(() => decode(Uint8Array.of(4, 200))).toThrow('type');
  });
});

it('M11: strings are strict UTF-8, limited in bytes', () => {
  const field = text(4);
  expect([...toBytes(field, 'aé')]).toEqual([3, 0x61, 0xc3, 0xa9]);
  expect(fromBytes(field, toBytes(field, '\ufeffa'))).toBe('\ufeffa');
  expect(() => fromBytes(field, toBytes(field, 'ééé'))).toThrow(CodecError);
  expect(() => fromBytes(field, Uint8Array.of(2, 0xc0, 0x80))).toThrow(CodecError);
});
