import { concat } from '../base/bytes.ts';
import type { Lane } from './transport.ts';

/** The maximum message size on either lane: 16 MiB of application data plus headers. */
export const MAX_WHOLE_BYTES = 16 * 1024 * 1024 + 64 * 1024;

/**
 * The maximum frame size. Every browser supports 64 KiB, and larger frames would delay heartbeats
 * for longer.
 */
export const MAX_FRAME_BYTES = 64 * 1024;

// In a frame's first byte, bit 0 is the lane, and bit 1 means that the message continues in that
// lane's next frame. Frames from the two lanes may interleave.
const LANES: readonly Lane[] = ['control', 'data'];
const MORE = 2;

/** Lazily splits a message into frames. */
export function* cut(message: Uint8Array, lane: Lane): Generator<Uint8Array, void> {
  let start = 0;
  do {
    const part = message.subarray(start, start + MAX_FRAME_BYTES - 1);
    start += part.length;
    const frame = new Uint8Array(1 + part.length);
    frame[0] = LANES.indexOf(lane) + (start < message.length ? MORE : 0);
    frame.set(part, 1);
    yield frame;
  } while (start < message.length);
}

/** Reads a frame's first byte without validating it. */
export function peekFrame(frame: Uint8Array): { lane: number; isLast: boolean } {
  const head = frame[0] ?? 0;
  return { lane: head & 1, isLast: !(head & MORE) };
}

/**
 * Reassembles the frames that `Lanes` sends on one link. It buffers at most one maximum-size
 * message per lane, whatever the peer sends.
 *
 * @example
 * const result = reassembler.push(frame);
 * if (result === 'malformed') socket.close();
 * else if (result !== 'partial') handler.message(peer, result);
 */
export class Reassembler {
  readonly #parts: readonly Uint8Array[][] = [[], []];
  readonly #lengths = [0, 0];

  /**
   * Consumes the next frame.
   *
   * @param bytes - The frame, which must not be modified afterward.
   * @returns The completed message, `partial` if more frames are needed, or `malformed` on a
   * protocol violation.
   */
  push(bytes: Uint8Array): Uint8Array | 'partial' | 'malformed' {
    const head = bytes[0] ?? NaN;
    const lane = head & 1;
    const parts = this.#parts[lane];
    const length = (this.#lengths[lane] ?? 0) + bytes.length - 1;

    // Only the last frame may be short. Otherwise empty frames could grow the list without bound.
    const isShort = head & MORE && bytes.length < MAX_FRAME_BYTES;
    if (!parts || !(head < 4) || isShort || length > MAX_WHOLE_BYTES) return 'malformed';

    // Create a plain view, even if the input is a subclass such as Buffer.
    parts.push(new Uint8Array(bytes.buffer, bytes.byteOffset + 1, bytes.length - 1));
    this.#lengths[lane] = head & MORE ? length : 0;
    return head & MORE ? 'partial' : concat(parts.splice(0));
  }
}
