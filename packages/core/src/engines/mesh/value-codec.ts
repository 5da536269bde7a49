import type { ValueCodec } from '../../node/engine.ts';
import { decodeValue } from './value-decoder.ts';
import { encodeValue } from './value-encoder.ts';

/**
 * Encodes values as closely to a structured clone as bytes allow: Date, Map, Set, BigInt, RegExp,
 * errors, buffers and typed arrays survive. Cyclic values and platform objects are rejected.
 */
export const valueCodec: ValueCodec = { encode: encodeValue, decode: decodeValue };
