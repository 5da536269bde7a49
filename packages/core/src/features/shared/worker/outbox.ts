import {
  cloneValue,
  type Parcel,
  type Payload,
  type ReturnAddress,
  sizeOfPayload,
} from '../../service/delegate.ts';

/**
 * Counting per call would reuse ids when a stream resumes in this worker, and a late parcel would
 * match.
 */
let lastParcelId = 0;

/**
 * Turns one call's result or items into payloads, and sends the large ones straight to the caller
 * (H12).
 */
export class Outbox {
  readonly #address: ReturnAddress | undefined;
  readonly #operation: string;

  /** @param address - `undefined` if everything has to go through the page. */
  constructor(address: ReturnAddress | undefined, operation: string) {
    // A worker from a `data:` URL has an opaque origin, so its channels reach nobody.
    this.#address = origin === 'null' ? undefined : address;
    this.#operation = operation;
  }

  /** @throws TypeError if an item or a large result cannot be cloned. */
  pack(value: unknown, path: 'return value' | 'item'): Payload {
    // Only a stream's window needs the full size, which takes milliseconds to count for many rows.
    const sizeBytes = sizeOfPayload([value], path === 'item' ? Infinity : MIN_PARCEL_BYTES);
    // An item may wait for its batch, and the source could change it meanwhile.
    if (!this.#address || sizeBytes < MIN_PARCEL_BYTES) {
      return [path === 'item' ? cloneValue(value, this.#operation, path) : value];
    }

    const { channel: name, ...attempt } = this.#address;
    const parcelId = ++lastParcelId;
    const channel = new BroadcastChannel(name);
    try {
      channel.postMessage({ ...attempt, parcelId, value } satisfies Parcel);
    } catch (error) {
      // This fails too, with an error that names the offending property.
      cloneValue(value, this.#operation, path);
      throw error;
    } finally {
      channel.close();
    }

    return { parcelId, sizeBytes };
  }
}

/** Below this, the detour through the page takes less time than opening a channel. */
const MIN_PARCEL_BYTES = 16 * 1024;
