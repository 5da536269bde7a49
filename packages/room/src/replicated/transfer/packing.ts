// Replaces long runs of bytes that the recipient already has with references, as rsync does. A
// large input would otherwise travel twice more in its step: in the value, and in the log.
//
// The result is a sequence of instructions. Each has four 32-bit integers and some literal bytes:
// the number of those bytes, and then the source, offset and length of a run to copy after them.
import { concat } from '../base.ts';
import { mapKeyOf } from '../value/map-key.ts';
import { MAX_TRANSFER_BYTES } from './frames.ts';

/** Returns `null` if the message has nothing in common with the sources. */
export function pack(message: Uint8Array, sources: readonly Uint8Array[]): Uint8Array | null {
  if (sources.length === 0) return null;

  const pieces: Uint8Array[] = [];
  let packedUntil = 0;
  const emit = ({ start, source, offset, length }: Run): void => {
    const instruction = new DataView(new ArrayBuffer(INSTRUCTION_BYTES));
    for (const [at, value] of [start - packedUntil, source, offset, length].entries()) {
      instruction.setUint32(4 * at, value);
    }
    pieces.push(new Uint8Array(instruction.buffer), message.subarray(packedUntil, start));
    packedUntil = start + length;
  };

  for (let at = 0; at + BLOCK_BYTES <= message.length;) {
    const run = findRun(message, at, packedUntil, sources);
    if (run) emit(run);
    // The two strides have no common divisor, so they line up within any run of 4 KiB.
    at = run ? packedUntil : at + BLOCK_BYTES - 1;
  }

  if (pieces.length === 0) return null;
  emit({ start: message.length, source: 0, offset: 0, length: 0 });
  return concat(pieces);
}

/** @throws RangeError if `packed` is malformed, or expands to more than a transfer can carry. */
export function unpack(packed: Uint8Array, sources: readonly Uint8Array[]): Uint8Array {
  const view = new DataView(packed.buffer, packed.byteOffset, packed.length);
  const pieces: Uint8Array[] = [];
  let size = 0;
  for (let at = 0; at < packed.length;) {
    const field = (index: number) => view.getUint32(at + 4 * index);
    const [literalBytes, source, offset, length] = [field(0), field(1), field(2), field(3)];
    const literal = packed.subarray(at + INSTRUCTION_BYTES, at + INSTRUCTION_BYTES + literalBytes);
    const run = sources[source]?.subarray(offset, offset + length);

    at += INSTRUCTION_BYTES + literalBytes;
    size += literalBytes + length;
    const isShort = length < MIN_RUN_BYTES && at < packed.length;
    if (run?.length !== length || isShort || at > packed.length || size > MAX_TRANSFER_BYTES) {
      throw new RangeError('a packed message has an invalid instruction');
    }

    pieces.push(literal, run);
  }
  return concat(pieces);
}

/** The message's bytes from `start` are those of a source from `offset`. */
interface Run {
  readonly start: number;
  readonly source: number;
  readonly offset: number;
  readonly length: number;
}

/**
 * Looks for the longest run that contains the block at `at`, and begins no earlier than `floor`.
 */
function findRun(message: Uint8Array, at: number, floor: number, sources: readonly Uint8Array[]) {
  const hash = mapKeyOf(hashBlock(message, at));
  let best: Run | undefined;
  for (const [source, bytes] of sources.entries()) {
    const offset = blocksOf(bytes).get(hash);
    if (offset === undefined) continue;

    const shift = offset - at;
    let [start, end] = [at, at];
    while (end < message.length && message[end] === bytes[end + shift]) end += 1;
    if (end - at < BLOCK_BYTES) continue;
    while (start > floor && message[start - 1] === bytes[start - 1 + shift]) start -= 1;

    const length = end - start;
    if (length >= (best?.length ?? MIN_RUN_BYTES)) {
      best = { start, source, offset: start + shift, length };
    }
  }
  return best;
}

/** The first offset of each of a source's blocks, by hash. */
function blocksOf(source: Uint8Array): ReadonlyMap<unknown, number> {
  const known = BLOCKS.get(source);
  if (known) return known;
  const blocks = new Map<unknown, number>();
  for (let at = 0; at + BLOCK_BYTES <= source.length; at += BLOCK_BYTES) {
    const hash = mapKeyOf(hashBlock(source, at));
    if (!blocks.has(hash)) blocks.set(hash, at);
  }
  BLOCKS.set(source, blocks);
  return blocks;
}

function hashBlock(bytes: Uint8Array, start: number): number {
  let hash = 0;
  for (let at = start; at < start + BLOCK_BYTES; at += 1) {
    hash = (Math.imul(hash, 131) + (bytes[at] as number)) | 0;
  }
  return hash;
}

const BLOCKS = new WeakMap<Uint8Array, ReadonlyMap<unknown, number>>();
const BLOCK_BYTES = 64;
const MIN_RUN_BYTES = 256;
const INSTRUCTION_BYTES = 16;
