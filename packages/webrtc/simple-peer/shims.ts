// Replacements for the Node modules that simple-peer requires. Each provides only what simple-peer
// uses when link.ts drives it, and they work the same in pages, workers and Node.
// See docs/internals/design/network-and-yjs.md.
import { EventEmitter } from 'eventemitter3';

/** `Buffer.from()` wraps each received `ArrayBuffer`. */
export const buffer = { Buffer: { from: (bytes: ArrayBuffer) => new Uint8Array(bytes) } };

/** Creates a logger that discards its input. */
export const debug = () => () => undefined;

/** The package of this name reads `global` when it is imported, which throws in a worker. */
export const queueMicrotask = (callback: () => void) => globalThis.queueMicrotask(callback);

/** The result is only ever converted to hexadecimal, to label a connection or its channel. */
export function randombytes(count: number) {
  const bytes = crypto.getRandomValues(new Uint8Array(count));
  return {
    toString: () => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(''),
  };
}

/** A stream without queues, because `Lanes` queues outgoing data and links never pause reading. */
abstract class Duplex extends EventEmitter {
  // There is nothing to flush, so these keep `destroy()` from ending either side of the stream.
  readonly _readableState = { ended: true };
  readonly _writableState = { finished: true };

  protected abstract _write(chunk: Uint8Array, encoding: 'buffer', done: () => void): void;

  push(chunk: Uint8Array | string): void {
    this.emit('data', chunk);
  }

  write(chunk: Uint8Array, drained: () => void): void {
    let hasReturned = false;
    this._write(chunk, 'buffer', () => {
      // A channel that does not report its buffer accepts every chunk immediately, so wait one task
      // to let control messages in. A real drain must not wait: hidden tabs throttle timers.
      if (hasReturned) drained();
      else setTimeout(drained);
    });
    hasReturned = true;
  }
}

export const stream = { Duplex };
