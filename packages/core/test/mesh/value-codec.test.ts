import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { valueCodec } from '../../src/engines/mesh/value-codec.ts';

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

  it('L8: round-trips values like structuredClone()', () => {
    fc.assert(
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

  it('L8: untrusted bytes decode or throw without hanging or polluting prototypes', () => {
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
    fc.assert(
      fc.property(fc.array(fc.oneof(likely, fc.nat(255))), (bytes) => {
        read(Uint8Array.from(bytes));
      }),
      { numRuns: 1000 },
    );
    fc.assert(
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

  it('L8: a huge bigint round-trips without stalling', () => {
    const long = 1n << 8_000_000n;
    expect(copy(long) === long).toBe(true);
  });
});
