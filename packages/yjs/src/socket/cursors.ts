import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';
import {
  AWARENESS,
  type Head,
  type Protocol,
  SYNC,
  tryToRead,
  writeFrame,
} from './protocols/protocol.ts';

/** One client's entry in an awareness update. `state` is JSON, and `null` removes the cursor. */
type Cursor = { readonly id: number; readonly clock: number; readonly state: string };

/** What a socket remembers of one document. */
interface Document {
  /** The provider's own cursor, as it was last sent. */
  own?: Cursor;
  /**
   * The clocks of the other cursors. The provider's `Awareness` has an entry for each of these too.
   */
  readonly others: Map<number, number>;
  /** The cursors from before the last move that the new connection has not reported yet. */
  unconfirmed: Set<number>;
  timer?: ReturnType<typeof setTimeout> | undefined;
}

export interface CursorOutput {
  toProvider(frame: Uint8Array): void;
  toServer(frame: Uint8Array): void;
}

/**
 * Preserves cursors when a socket moves to a new connection (Y36). After an ordinary reconnect, a
 * provider drops everyone else's cursors, and its own can be missing for up to 15 s. Users would
 * otherwise see that happen whenever the leader changes.
 */
export class Cursors {
  readonly #protocol: Protocol;
  readonly #output: CursorOutput;
  readonly #documents = new Map<string, Document>();

  constructor(protocol: Protocol, output: CursorOutput) {
    this.#protocol = protocol;
    this.#output = output;
  }

  /** If the frame has the provider's own cursor, returns the frame that removes it. */
  onSent(head: Head): Uint8Array | null {
    const { address, type } = head;
    if (type === this.#protocol.closeType) this.#forget(address);
    if (type !== AWARENESS) return null;

    const document = this.#documentAt(address);
    // A provider announces its own cursor as its socket opens, so the first unknown cursor that it
    // sends is its own. After that, match by id, because it may also repeat the cursors of others.
    const own = readCursors(head).find(({ id, state }) => {
      if (document.own) return id === document.own.id;
      return state !== REMOVED && !document.others.has(id);
    });
    if (!own) return null;

    document.own = own;
    return this.#removalOf(address, [own]);
  }

  /** Tracks the cursors in a frame from the server. Call it after the provider has handled it. */
  onDelivered(head: Head): void {
    const { address, type } = head;
    if (type === SYNC) this.#expireUnconfirmed(address);
    if (type !== AWARENESS) return;

    const document = this.#documentAt(address);
    for (const { id, clock, state } of readCursors(head)) {
      const { own } = document;
      document.unconfirmed.delete(id);
      if (id === own?.id) {
        // When a connection closes, the server removes the cursors that it first saw there, even if
        // they have moved. The provider reacts by raising its clock, but in Hocuspocus 4 it does
        // not tell the server, so the cursor would stay invisible unless it is announced here.
        if (state === REMOVED && own.state !== REMOVED && clock >= own.clock) {
          this.#output.toServer(this.#frameOf(address, [{ ...own, clock: clock + 1 }]));
        }
      } else if (state === REMOVED) {
        document.others.delete(id);
      } else {
        document.others.set(id, clock);
      }
    }
  }

  /**
   * Announces the provider's cursor again, and marks all others as unconfirmed. Call it on every
   * move, before the provider gets any `open` event for that move.
   */
  onMoved(): void {
    for (const [address, document] of this.#documents) {
      clearTimeout(document.timer);
      document.timer = undefined;
      document.unconfirmed = new Set(document.others.keys());

      // The server may have removed this cursor, and would then ignore it until its clock rises.
      // Tell the provider that its cursor was removed, because that makes it raise its clock.
      const { own } = document;
      if (!own || own.state === REMOVED) continue;
      this.#output.toProvider(this.#removalOf(address, [own]));

      // y-websocket has announced the new clock by now, which replaces `document.own`. A provider
      // that is derived from it may not have, so announce the clock on its behalf.
      if (document.own === own) {
        this.#output.toServer(this.#frameOf(address, [{ ...own, clock: own.clock + 1 }]));
      }
    }
  }

  /**
   * Makes the provider clear its own cursor, as `setLocalState(null)` would. An unloading page
   * still runs for a moment. If it heard on y-websocket's BroadcastChannel that its cursor had been
   * removed, it would announce that cursor again, which everybody would then see for 30 s.
   */
  clearOwn(): void {
    for (const [address, { own }] of this.#documents) {
      if (!own || own.state === REMOVED) continue;

      // Awareness refutes the removal of its own state unless that state is falsy.
      const emptied = { id: own.id, clock: own.clock + 1, state: 'false' };
      const removed = { id: own.id, clock: own.clock + 2, state: REMOVED };
      this.#output.toProvider(this.#frameOf(address, [emptied, removed]));
    }
  }

  close(): void {
    for (const address of this.#documents.keys()) this.#forget(address);
  }

  /**
   * Removes the cursors that the new connection does not confirm in time. A socket misses the
   * removals that happen while it moves, so the former leader's cursor would otherwise linger.
   */
  #expireUnconfirmed(address: string): void {
    const document = this.#documents.get(address);
    if (!document || document.unconfirmed.size === 0) return;
    document.timer ??= setTimeout(() => {
      const gone = [...document.others].filter(([id]) => document.unconfirmed.has(id));
      for (const [id] of gone) document.others.delete(id);
      document.unconfirmed.clear();
      const cursors = gone.map(([id, clock]) => ({ id, clock }));
      if (gone.length > 0) this.#output.toProvider(this.#removalOf(address, cursors));
    }, CONFIRM_TIMEOUT_MS);
  }

  #documentAt(address: string): Document {
    const document = this.#documents.get(address) ?? { others: new Map(), unconfirmed: new Set() };
    this.#documents.set(address, document);
    return document;
  }

  #forget(address: string): void {
    clearTimeout(this.#documents.get(address)?.timer);
    this.#documents.delete(address);
  }

  #removalOf(address: string, cursors: readonly Omit<Cursor, 'state'>[]): Uint8Array {
    return this.#frameOf(
      address,
      cursors.map((cursor) => ({ ...cursor, state: REMOVED })),
    );
  }

  #frameOf(address: string, cursors: readonly Cursor[]): Uint8Array {
    const update = encoding.encode((encoder) => {
      encoding.writeVarUint(encoder, cursors.length);
      for (const { id, clock, state } of cursors) {
        encoding.writeVarUint(encoder, id);
        encoding.writeVarUint(encoder, clock);
        encoding.writeVarString(encoder, state);
      }
    });
    const body = encoding.encode((encoder) => encoding.writeVarUint8Array(encoder, update));
    return writeFrame(this.#protocol, { address, type: AWARENESS, body });
  }
}

function readCursors({ body }: Head): Cursor[] {
  const cursors = tryToRead(body, (outer) => {
    const decoder = decoding.createDecoder(decoding.readVarUint8Array(outer));
    return Array.from({ length: decoding.readVarUint(decoder) }, () => ({
      id: decoding.readVarUint(decoder),
      clock: decoding.readVarUint(decoder),
      state: decoding.readVarString(decoder),
    }));
  });
  return cursors ?? [];
}

const REMOVED = 'null';
/**
 * How long after a connection's first answer the other tabs may take to announce themselves again.
 */
const CONFIRM_TIMEOUT_MS = 2000;
