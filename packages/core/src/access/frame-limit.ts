/** The part of a WebSocket from `ws` that {@link limitFrames} uses. */
interface FrameSource {
  readonly readyState: number;
  readonly OPEN: number;
  on(type: string, listener: (payload: { readonly byteLength: number }) => void): unknown;
  removeAllListeners(type: string): unknown;
  close(code: number, reason: string): void;
}

/** The part of the TCP or TLS socket under it that {@link limitFrames} uses. */
interface ByteSource {
  emit(type: string, ...args: unknown[]): boolean;
  read(): unknown;
  pause(): unknown;
  end(): unknown;
}

interface FrameLimitOptions {
  readonly closeCode: number;
  /** Called at most once, just before the socket is closed. */
  onFlood(): void;
}

/**
 * Cuts off a socket that floods a Node server with frames that carry nothing for it: pings, pongs,
 * empty messages, needless fragments, and whatever arrives while the socket is closing. They take
 * as little as six bytes each, and need no permission. Call this as soon as `ws` has upgraded the
 * socket, even if the client is about to be refused.
 */
export function limitFrames(
  socket: FrameSource,
  stream: ByteSource,
  { closeCode, onFlood }: FrameLimitOptions,
): void {
  const allowance = new FrameAllowance();
  const isOpen = () => socket.readyState === socket.OPEN;
  // The bytes that have been read, but that no event accounts for. `ws` emits nothing for a
  // fragment, so this is the only trace of empty ones. For an honest client, it is at most one
  // unfinished message, so none are left when a message ends.
  let unexplainedBytes = 0;
  let closingBytes = 0;

  const stopParsing = sliceReads(stream, (byteLength) => {
    unexplainedBytes = Math.max(0, unexplainedBytes + byteLength);

    // After a close frame or an invalid one, `ws` emits nothing more, but it keeps reading.
    if (!isOpen()) closingBytes += byteLength;
    if (closingBytes > MAX_CLOSING_BYTES) cutOff({ isHostile: false });
  });

  function cutOff({ isHostile }: { isHostile: boolean }): void {
    stopParsing();
    // `ws` still emits the rest of the current slice.
    for (const type of FRAME_EVENTS) socket.removeAllListeners(type);
    if (isHostile) onFlood();

    // Resetting the connection could make the client lose the close frame, and with it the reason.
    // Nothing would parse the client's answer, so end this side without waiting for it.
    socket.close(closeCode, 'flood');
    stream.end();
  }

  for (const type of FRAME_EVENTS) {
    socket.on(type, ({ byteLength }) => {
      unexplainedBytes -= maxWireBytesOf(byteLength);
      if (type === 'message' && unexplainedBytes > SLICE_BYTES) {
        cutOff({ isHostile: true });
        return;
      }

      const hasContent = type === 'message' && byteLength > 0;
      if ((hasContent && isOpen()) || allowance.take()) return;

      // An honest page can have many messages in flight when the server closes its socket.
      cutOff({ isHostile: !hasContent });
    });
  }
}

/**
 * A token bucket that starts nearly empty, so that opening more sockets gains an attacker little.
 * A limit per second would not do: after a stall, all of a proxy's pings arrive together.
 */
class FrameAllowance {
  #frames = INITIAL_FRAMES;
  #updatedAt = performance.now();

  /** Counts one frame, and returns whether it is within the limit. */
  take(): boolean {
    const now = performance.now();
    const earned = ((now - this.#updatedAt) / 1000) * FRAMES_PER_SECOND;
    this.#updatedAt = now;
    this.#frames = Math.min(this.#frames + earned, MAX_SAVED_FRAMES) - 1;
    return this.#frames >= 0;
  }
}

/** Leaves room for the headers of a few fragments, and of one more for every 64 bytes. */
function maxWireBytesOf(payloadBytes: number): number {
  return payloadBytes + payloadBytes / 8 + 32;
}

/**
 * Passes each read to `ws` in slices, and calls `onParsed` after each. `ws` cannot be interrupted
 * within a chunk, and one read can hold ten thousand frames, so a thousand sockets would otherwise
 * block the process for seconds. Returns a function that discards all further input.
 */
function sliceReads(stream: ByteSource, onParsed: (byteLength: number) => void): () => void {
  const emit = stream.emit.bind(stream);
  let isStopped = false;
  let discardedBytes = 0;

  stream.emit = (type, ...args) => {
    // When a stream closes, `ws` parses whatever is left in its buffer.
    if (type === 'close' && isStopped) stream.read();
    if (type !== 'data') return emit(type, ...args);

    const chunk = args[0] as Uint8Array;
    for (let start = 0; start < chunk.byteLength && !isStopped; start += SLICE_BYTES) {
      const slice = chunk.subarray(start, start + SLICE_BYTES);
      emit('data', slice);
      onParsed(slice.byteLength);
    }

    // Reading continues so that the server notices when the client ends its side. If the client
    // keeps sending instead, the server's `closeTimeout` destroys the socket.
    if (isStopped) discardedBytes += chunk.byteLength;
    if (discardedBytes > MAX_DISCARDED_BYTES) stream.pause();
    return true;
  };

  return () => {
    isStopped = true;
  };
}

const FRAME_EVENTS = ['message', 'ping', 'pong'];
const INITIAL_FRAMES = 30;
const FRAMES_PER_SECOND = 10;
const MAX_SAVED_FRAMES = 600;
const SLICE_BYTES = 2048;
const MAX_CLOSING_BYTES = 256 * 1024;
const MAX_DISCARDED_BYTES = 1024 * 1024;

/**
 * Options for the `WebSocketServer` whose sockets are limited. By default, `ws` resets a connection
 * on which 60 pings arrive together, as a proxy's do after a long stall.
 */
export const FRAME_LIMIT_OPTIONS = { maxPendingAutoPongs: MAX_SAVED_FRAMES + 1 };
