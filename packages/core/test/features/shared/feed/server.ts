import { pause } from '../../../../src/base/promise.ts';
import type { SimPlatform } from '../../../../src/testing/simulator/sim-platform.ts';

/**
 * - `opaque`: each event has a cursor that says nothing about its order.
 * - `numeric`: each event has a number, and the feed has `compare`.
 * - `batched`: each connection cuts the log into arrays of its own, with one cursor each.
 * - `batched, ordered`: the same with `compare`.
 * - `foreign`: a snapshot's cursor lies between those of two events, and the feed has `compare`.
 * - `foreign, unordered`: the same without `compare`.
 */
export const CURSORS = [
  'opaque',
  'numeric',
  'batched',
  'batched, ordered',
  'foreign',
  'foreign, unordered',
] as const;

export type Cursors = (typeof CURSORS)[number];
export type Picker = <T>(choices: readonly T[]) => T;
export type Message = LogEvent | LogEvent[];
type LogEvent = { readonly number: number; readonly padding: string };

/** Why a response ended. The last three stand for HTTP's 204, 401 and 410. */
export type Outcome = 'closed' | 'refused' | 'finished' | 'unauthorized' | 'expired';

export interface Request {
  readonly kind: 'main' | 'extra' | 'control';
  /** Runs the callbacks, so a paused tab receives nothing. */
  readonly platform: SimPlatform;
  readonly after: string | undefined;
  readonly signal: AbortSignal;
  onOpen?(): void;
  onPing?: (() => void) | undefined;
  onMessage(message: Message, cursor: string | number): void;
  onClose(outcome: Outcome): void;
}

export interface Connection extends Request {
  readonly startedAt: number;
  status: 'opening' | 'open' | 'silent' | Outcome;
  /** The last event that it has sent. */
  position: number;
  isFlushScheduled: boolean;
}

/** A server whose events are the numbers from 1 up. It treats Doyen and the controls alike. */
export class Server {
  sent = 0;
  padding = '';
  readonly requests: Connection[] = [];
  /** The events that a main connection sent in an array, other than each array's last. */
  readonly insideBatches = new Set<number>();
  readonly #settings = { ...HEALTHY };
  readonly #connections = new Set<Connection>();
  readonly #cursors: Cursors;
  readonly #pick: Picker;
  readonly #now: () => number;
  #snapshotCount = 0;

  constructor(cursors: Cursors, pick: Picker, now: () => number) {
    this.#cursors = cursors;
    this.#pick = pick;
    this.#now = now;
  }

  get settings(): Readonly<typeof HEALTHY> {
    return this.#settings;
  }

  /** The connections that neither side has closed. */
  get connections(): Connection[] {
    return [...this.#connections];
  }

  set(settings: Partial<typeof HEALTHY>): void {
    Object.assign(this.#settings, settings);
    this.#scheduleFlushes();
  }

  /** Appends events to the log, unless it has finished. */
  post(count = 1): void {
    if (this.#settings.finish) return;
    this.sent += count;
    this.#scheduleFlushes();
  }

  /** Makes the current connections go silent without closing, as a change of network does. */
  silence(): void {
    for (const connection of this.#connections) connection.status = 'silent';
  }

  /** @param saved - The last event of a saved copy, which is returned instead of the latest. */
  async snapshot(platform: SimPlatform, saved?: number) {
    const latest = saved ?? this.sent;
    const offset = this.#cursors.startsWith('foreign') ? ++this.#snapshotCount % SPACING : 0;
    await pause(platform, this.#pick([0, 10, 300]));
    if (this.#settings.isDown) throw new Error('The server is down');

    return { latest, cursor: this.#encode(latest * SPACING + offset) };
  }

  request(request: Request): void {
    const connection: Connection = {
      ...request,
      startedAt: this.#now(),
      status: 'opening',
      position: NaN,
      isFlushScheduled: false,
    };
    this.requests.push(connection);
    this.#connections.add(connection);
    request.signal.addEventListener('abort', () => this.#connections.delete(connection));

    // A request carries the cookie with which it started, even if the user logs in meanwhile.
    const { isLoggedIn, latenciesMs } = this.#settings;
    request.platform.alarm(() => this.#answer(connection, isLoggedIn), this.#pick(latenciesMs));
  }

  close(connection: Connection, outcome: Outcome = 'closed'): void {
    this.#connections.delete(connection);
    connection.status = outcome;
    connection.onClose(outcome);
  }

  #answer(connection: Connection, isLoggedIn: boolean): void {
    const { after, signal, status } = connection;
    if (signal.aborted || status !== 'opening') return;

    connection.position = after === undefined ? this.sent : this.#decode(after);
    const refusal = this.#refusalOf(connection, isLoggedIn);
    if (refusal) {
      this.close(connection, refusal);
      return;
    }

    connection.status = 'open';
    connection.onOpen?.();
    this.#ping(connection);

    // A short response can arrive whole, before the promise that waits for its headers resolves.
    if (this.#pick([true, false])) this.#flush(connection);
    else this.#scheduleFlush(connection);
  }

  #refusalOf({ position }: Connection, isLoggedIn: boolean): Outcome | undefined {
    const { isDown, oldest, finish } = this.#settings;
    if (isDown) return 'refused';
    if (!isLoggedIn) return 'unauthorized';
    if (position < oldest) return 'expired';
    return finish && position === this.sent ? 'finished' : undefined;
  }

  #ping(connection: Connection): void {
    if (!connection.onPing || !isOpen(connection)) return;
    connection.onPing();
    connection.platform.alarm(() => this.#ping(connection), PING_MS);
  }

  #scheduleFlushes(): void {
    for (const connection of this.#connections) this.#scheduleFlush(connection);
  }

  #scheduleFlush(connection: Connection): void {
    if (connection.isFlushScheduled || !isOpen(connection)) return;
    connection.isFlushScheduled = true;
    connection.platform.alarm(() => this.#flush(connection), this.#pick([1, 5, 30]));
  }

  #flush(connection: Connection): void {
    const { isDown, oldest, finish, endsResponses } = this.#settings;
    connection.isFlushScheduled = false;
    if (!isOpen(connection)) return;

    if (isDown) this.close(connection);
    else if (connection.position < oldest) this.close(connection, 'expired');

    while (isOpen(connection) && connection.position < this.sent) this.#send(connection);
    if (!isOpen(connection)) return;

    if (finish === 'in the response') this.close(connection, 'finished');
    else if (finish || endsResponses) this.close(connection);
  }

  #send(connection: Connection): void {
    const next = () => ({ number: ++connection.position, padding: this.padding });
    let message: Message;
    if (this.#cursors.startsWith('batched')) {
      const length = Math.min(this.#pick([1, 3, 50]), this.sent - connection.position);
      message = Array.from({ length }, next);
      if (connection.kind === 'main') {
        for (const { number } of message.slice(0, -1)) this.insideBatches.add(number);
      }
    } else {
      message = next();
    }

    connection.onMessage(message, this.#encode(connection.position * SPACING));
  }

  #encode(offset: number): string | number {
    return this.#cursors === 'opaque' ? reverse(`${offset}`) : offset;
  }

  #decode(cursor: string): number {
    return Math.floor(Number(this.#cursors === 'opaque' ? reverse(cursor) : cursor) / SPACING);
  }
}

export function numbersOf(message: Message): number[] {
  return Array.isArray(message) ? message.map(({ number }) => number) : [message.number];
}

const isOpen = ({ status, signal }: Connection) => status === 'open' && !signal.aborted;
const reverse = (text: string) => [...text].reverse().join('');

const HEALTHY = {
  isDown: false,
  /** A cursor before this event has expired. */
  oldest: 0,
  /** Whether each response ends after its replay, as a long poll does. */
  endsResponses: false,
  /** How a client learns that the log is complete, once it is. */
  finish: undefined as 'in the response' | 'on the next request' | undefined,
  /** Whether the browser's cookie is valid. Only new requests need it. */
  isLoggedIn: true,
  latenciesMs: [1, 20, 150],
};

const PING_MS = 8000;
/** How long a client that watches the pings waits for one. */
export const WATCHDOG_MS = 20_000;
/** Leaves room for foreign cursors between those of two events. */
const SPACING = 100;
