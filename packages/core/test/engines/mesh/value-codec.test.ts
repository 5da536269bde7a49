import * as fc from 'fast-check';
import * as encoding from 'lib0/encoding';
import { describe, expect, it, vi } from 'vitest';
import { valueCodec } from '../../../src/engines/mesh/value-codec.ts';
import { Payloads } from '../../../src/features/service/protocol/payload.ts';

const { decode } = valueCodec;
const encode = (value: unknown) => valueCodec.encode(value, 'value');
const copy = (value: unknown) => decode(encode(value));

/** Arbitrary nested values that survive a structured clone. */
const values = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.oneof(
      fc.constantFrom(undefined, null, true, false, -0, Number.NaN, Number.POSITIVE_INFINITY),
      fc.integer(),
      fc.double(),
      fc.string({ unit: 'grapheme' }),
      fc.bigInt(),
      fc.date({ noInvalidDate: false }),
      fc.uint8Array(),
      fc.int16Array(),
      fc.float64Array(),
      fc.bigUint64Array(),
      fc.uint8Array().map((bytes) => bytes.buffer),
      fc.constantFrom(/a+/gi, new DataView(new ArrayBuffer(3))),
    ),
    fc.array(tie('value')),
    fc.dictionary(
      fc.oneof(fc.string(), fc.constantFrom('$', '__proto__', 'content')),
      tie('value'),
    ),
    fc.array(fc.tuple(tie('value'), tie('value'))).map((entries) => new Map(entries)),
    fc.array(tie('value')).map((items) => new Set(items)),
  ),
})).value;

describe('value codec', () => {
  it('L8: decodes a typed array subclass as its built-in type', () => {
    class Vector extends Float32Array {}
    expect(copy(Vector.of(1, 2))).toEqual(Float32Array.of(1, 2));
  });

  it('L8: round-trips values like structuredClone()', async () => {
    await fc.assert(
      fc.property(values, (value) => {
        expect(copy(value)).toEqual(structuredClone(value));
      }),
      { numRuns: 100 },
    );
  });

  it('L8: errors keep name, message, stack and cause', () => {
    const cause = new Error('inner');
    const error = new TypeError('outer', { cause });
    const { name, message, stack } = error;
    const copied = copy(error) as Error;
    expect(copied).toBeInstanceOf(TypeError);
    expect(copied).toMatchObject({ name, message, stack });
    expect(copied.cause).toMatchObject({ message: 'inner' });
    expect('cause' in (copy(new Error('alone')) as Error)).toBe(false);
  });

  it('L8: reports the path of an unserializable value', () => {
    const loop: Record<string, unknown> = {};
    loop['self'] = loop;
    const refused = [
      [{ input: { rows: [1, () => 2] } }, 'input.rows.1 cannot be sent'],
      [{ input: Symbol('s') }, 'input cannot be sent'],
      [{ input: Promise.resolve() }, 'input cannot be sent'],
      [{ input: new WeakMap() }, 'input cannot be sent'],
      [{ input: loop }, 'input.self cannot be sent between devices: it is a circular reference'],
    ] as const;
    for (const [value, message] of refused) expect(() => encode(value)).toThrow(message);
  });

  it('L8: untrusted bytes decode or throw without hanging or polluting prototypes', async () => {
    const read = (bytes: Uint8Array) => {
      try {
        return decode(bytes);
      } catch (error) {
        expect(error).toBeInstanceOf(Error);
        return undefined;
      }
    };
    // Favor valid type tags so that many inputs nest deeply.
    const likely = fc.constantFrom(116, 117, 118, 119, 120, 122, 123, 124, 125, 126, 127, 1, 2, 36);
    await fc.assert(
      fc.property(fc.array(fc.oneof(likely, fc.nat(255))), (bytes) => {
        read(Uint8Array.from(bytes));
      }),
      { numRuns: 1000 },
    );
    await fc.assert(
      fc.property(values, fc.nat(), fc.nat(255), (value, at, byte) => {
        const bytes = encode(value);
        bytes[at % bytes.length] = byte;
        read(bytes);
        read(bytes.subarray(0, at % bytes.length));
      }),
      { numRuns: 100 },
    );
    const proto = [118, 1, 9, ...new TextEncoder().encode('__proto__'), 118, 1, 1, 120, 120];
    expect(() => decode(Uint8Array.from(proto))).toThrow('unexpected prototype');
    const tagged = { $: 'constructor', content: 'x' };
    expect(copy(tagged)).toEqual(tagged);
    expect(Object.keys(Object.prototype)).toEqual([]);
    // Nesting that would overflow the stack, then impossible lengths.
    read(new Uint8Array(1_000_000).map((_, index) => (index % 2 ? 1 : 117)));
    read(Uint8Array.of(117, 255, 255, 255, 255, 255, 255, 127));
    read(Uint8Array.of(116, 255, 255, 255, 255, 15));
  });

  it('L8: plain data has exactly the bytes of lib0, and a limit counts exactly those', async () => {
    const json = fc.jsonValue({ stringUnit: 'binary' });
    const isPlain = (value: unknown) => !/"(\$|__proto__)":/.test(JSON.stringify(value));
    await fc.assert(
      fc.property(fc.oneof(json, fc.jsonValue()).filter(isPlain), (value) => {
        const bytes = encoding.encode((out) => encoding.writeAny(out, value as never));
        expect(valueCodec.encode(value, 'value', bytes.length)).toEqual(bytes);
        expect(valueCodec.encode(value, 'value', bytes.length - 1)).toBeUndefined();
      }),
    );
  });

  it('L8: converts short ASCII text without a TextEncoder or TextDecoder call for each', ({
    onTestFinished,
  }) => {
    const calls = [
      vi.spyOn(TextEncoder.prototype, 'encodeInto'),
      vi.spyOn(TextDecoder.prototype, 'decode'),
    ];
    onTestFinished(() => void vi.restoreAllMocks());

    const rows = Array.from({ length: 100 }, (_, id) => ({ id, name: id ? `No. ${id}` : 'Zoë' }));
    const copied = copy(rows);
    expect(calls.map(({ mock }) => mock.calls.length)).toEqual([1, 1]);
    expect(copied).toEqual(rows);
  });

  it('L8: a value nests up to 500 levels', () => {
    const nested = (depth: number): unknown => (depth === 0 ? 1 : [nested(depth - 1)]);
    expect(copy(nested(500))).toEqual(nested(500));
    expect(() => encode(nested(501))).toThrow(/^value\.0\.0.*… cannot .* nested too deeply/);
  });

  it('L8: a huge bigint round-trips without stalling', () => {
    const long = 1n << 8_000_000n;
    expect(copy(long) === long).toBe(true);
  });
});

describe('a value far above the limit between devices', () => {
  const KIB = 'x'.repeat(1024);

  it.each<[string, (row: object) => unknown]>([
    ['many rows', (row) => Array(100_000).fill(row)],
    ['rows that share a list', (row) => Array(300).fill({ list: Array(300).fill(row) })],
    ['a map', (row) => new Map(Array.from({ length: 100_000 }, (_, key) => [key, row]))],
    ['a sparse array', (row) => Object.assign([], { 1700000000: row })],
    ['bytes', (row) => [new Float64Array(2 ** 22), ...Array(1000).fill(row)]],
  ])('L8: is refused without reading or cloning the rest: %s', (name, build) => {
    let readCount = 0;
    const value = build({
      get text() {
        readCount += 1;
        return KIB;
      },
    });
    const clone = vi.spyOn(globalThis, 'structuredClone');

    try {
      expect(() => new Payloads(valueCodec).pack(value, 'save()', 'input')).toThrow(
        new RangeError(
          'save(): input is too large: messages between devices are limited to 16 MiB. Split it into smaller parts.',
        ),
      );
      expect(clone).not.toHaveBeenCalled();
      expect(readCount).toBeLessThanOrEqual(/sparse|bytes/.test(name) ? 0 : 16 * 1024);
    } finally {
      clone.mockRestore();
    }
  });
});
