import { Alarm } from '@doyen/core/internal';
import * as Y from 'yjs';
import { includes, type Ranges, readUpdate } from '../common/update.ts';

export interface ConfirmationTrackerContext<ChangeCounts> {
  readonly doc: Y.Doc;
  /** Asks the server for everything that it holds beyond this state vector. */
  ask(stateVector: Uint8Array): void;
  /** Captures the current change counts, to pass to `confirmed()` once the server has them. */
  changeCounts(): ChangeCounts;
  confirmed(changeCounts: ChangeCounts): void;
}

/**
 * Infers which changes the server has received on one connection (Y4).
 *
 * The y-websocket protocol has no acknowledgments. Instead, the tracker sends sync step 1 with the
 * state vector that the server is known to have, and the reply shows what has arrived since. A
 * server that drops updates therefore never confirms them.
 */
export class ConfirmationTracker<ChangeCounts> {
  readonly #context: ConfirmationTrackerContext<ChangeCounts>;
  /** The state vector that the server is known to have reached. */
  readonly #held = new Map<number, number>();
  #asked: { readonly content: Y.Snapshot; readonly changeCounts: ChangeCounts } | null = null;
  /** Whether the document or its change counts have changed since the last query. */
  #isDirty = true;
  #isCovered = false;
  /** A hidden leader's own timers would delay every tab's confirmations, and let the socket time out (Y1a). */
  #timer: Alarm | undefined;
  /** When the last reply arrived. The next query waits `#pauseMs` from then. */
  #answeredAt = 0;
  #pauseMs = 0;

  constructor(context: ConfirmationTrackerContext<ChangeCounts>) {
    this.#context = context;
    this.#schedule(IDLE_MS);
  }

  close(): void {
    this.#timer?.cancel();
  }

  /** Call when the document changes, unless the update came from the server. */
  changed(): void {
    this.#isCovered = false;
    if (this.#isDirty) return;
    this.#isDirty = true;
    if (this.#asked === null) this.#scheduleNext();
  }

  /** Call when the change counts advance, even if the document is unchanged. */
  recount(): void {
    if (this.#isCovered) this.#context.confirmed(this.#context.changeCounts());
    else this.changed();
  }

  /** Handles sync step 1: the server's own state vector. */
  onSyncStep1(stateVector: Uint8Array): void {
    for (const [client, clock] of Y.decodeStateVector(stateVector)) this.#raise(client, clock);
  }

  /** Handles sync step 2: everything beyond the queried state vector, and the full delete set. */
  onSyncStep2(update: Uint8Array): void {
    const asked = this.#asked;
    this.#asked = null;
    // The first reply answers y-websocket's own handshake, not a query from this class.
    if (!asked) return this.#scheduleNext();
    const { runs, deleted } = readUpdate(update);
    for (const [client, { from, to }] of runs) {
      // Structs after a gap are still pending on the server.
      if (from <= (this.#held.get(client) ?? 0)) this.#raise(client, to);
    }
    const isCovered = this.#covers(asked.content, deleted);
    this.#pace(isCovered, update.length);
    this.#isCovered = isCovered && !this.#isDirty;
    this.#isDirty ||= !isCovered;
    this.#scheduleNext();
    if (isCovered) this.#context.confirmed(asked.changeCounts);
  }

  #raise(client: number, clock: number): void {
    this.#held.set(client, Math.max(clock, this.#held.get(client) ?? 0));
  }

  #covers({ sv, ds }: Y.Snapshot, deleted: Ranges): boolean {
    for (const [client, clock] of sv) if ((this.#held.get(client) ?? 0) < clock) return false;
    return includes(deleted, ds.clients);
  }

  /** Sets the delay before the next query. It doubles while the server is missing changes. */
  #pace(isCovered: boolean, sizeBytes: number): void {
    this.#answeredAt = performance.now();
    const pauseMs = Math.max(PAUSE_MS, sizeBytes / MAX_BYTES_PER_MS);
    this.#pauseMs = isCovered ? pauseMs : Math.min(Math.max(pauseMs, 2 * this.#pauseMs), IDLE_MS);
  }

  #scheduleNext(): void {
    if (!this.#isDirty) return this.#schedule(IDLE_MS);
    this.#schedule(Math.max(0, this.#answeredAt + this.#pauseMs - performance.now()));
  }

  #schedule(ms: number): void {
    this.#timer?.cancel();
    this.#timer = new Alarm(() => this.#ask(), ms);
  }

  #ask(): void {
    const { doc, ask, changeCounts } = this.#context;
    this.#isDirty = false;
    this.#asked = { content: Y.snapshot(doc), changeCounts: changeCounts() };
    // Retry if there is no reply. Regular replies also keep the socket alive.
    this.#schedule(IDLE_MS);
    ask(Y.encodeStateVector(this.#held));
  }
}

/** Short enough to feel instant, and long enough to batch a burst of edits. */
const PAUSE_MS = 100;
/** Every reply repeats the full delete set, so cap confirmation traffic at 100 kB/s. */
const MAX_BYTES_PER_MS = 100;
/** y-websocket closes a connection after 30 s of silence. */
const IDLE_MS = 20_000;
