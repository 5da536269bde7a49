import { DoyenError } from '../../../base/error.ts';
import type { DoyenNode } from '../../../node/node.ts';
import { type Definition, type FeedService, type HostContext, labelOf } from '../definition.ts';
import { entryOf, type Reader } from '../reader.ts';
import { EventLog } from './event-log.ts';
import type { FeedListener } from './feed-listener.ts';
import type { FeedItem, FeedRequest } from './messages.ts';
import { Sources } from './sources.ts';
import type { FeedFactory } from './types.ts';

interface MainConnection {
  readonly context: HostContext;
  readonly sources: Sources;
  /** If the connection started without a cursor, the ids of this tab's listeners at that time. */
  readonly earlyListeners: ReadonlySet<string>;
}

/**
 * Runs a feed's main connection while this tab leads, and chooses the cursor that it starts from.
 * A bad choice costs only an extra connection, because each listener keeps its own cursor.
 */
export class FeedLeader implements FeedService {
  readonly #node: DoyenNode;
  readonly #definition: Definition;
  readonly #localListeners: ReadonlySet<FeedListener>;
  readonly #warnings = new Set<string>();
  /** `undefined` between two connections. */
  #connection: MainConnection | undefined;
  /**
   * The log that the next main connection continues. Without it, each tab that was a few events
   * behind when the connection dropped would need an extra one.
   */
  #log: EventLog | undefined;
  /**
   * The latest cursors for which a main connection has called `expired()`. That call ends every
   * stream, so a listener is told when its stream resumes. Until then it still has the cursor, and
   * the next connection would start from it again.
   */
  #expiredCursors: string[] = [];

  constructor(node: DoyenNode, definition: Definition, localListeners: ReadonlySet<FeedListener>) {
    this.#node = node;
    this.#definition = definition;
    this.#localListeners = localListeners;

    // If this tab led again hours later, continuing its old log would replay all of those hours.
    node.leadership.addEventListener('change', () => {
      if (node.leadership.current?.link === 'self') return;
      this.#log = undefined;
      this.#expiredCursors = [];
    });
  }

  open(context: HostContext): unknown {
    const { key, signal, sleep, fail, watchdog } = context;
    const connect = this.#definition.factory as unknown as FeedFactory<unknown>;
    const run = {
      label: labelOf(this.#definition),
      context,
      clock: this.#node.engine.platform,
      connect,
      compare: this.#definition.feed?.compare,
    };

    const log = this.#log?.head === undefined ? new EventLog(this.#findLocalCursor()) : this.#log;
    const after = log.head;
    const sources = new Sources(log, run, (message) => this.#warn(message));
    const early = after === undefined ? [...this.#localListeners] : [];
    this.#log = log;
    this.#connection = { context, sources, earlyListeners: new Set(early.map(({ id }) => id)) };
    signal.addEventListener('abort', () => {
      this.#connection = undefined;
    });

    const emit = sources.main.createEmit(signal);
    const expired = (): void => {
      if (!signal.aborted) this.#onExpired(context, log, after);
    };
    return connect({ key, after, isExtra: false, signal, emit, expired, sleep, fail, watchdog });
  }

  /** Like any method, this is called only while the resource is open, so there is a connection. */
  read(input: unknown): Reader<FeedItem> {
    const { listenerId, after, isRetry, refusals } = input as FeedRequest;
    const { context, sources, earlyListeners } = this.#connection as MainConnection;
    const { main } = sources;

    if (after === undefined) {
      // Streams start only once `connect` has resolved. The listener that opened the feed would
      // otherwise miss what the server sends first.
      const isEarly = earlyListeners.has(listenerId) && main.log.has(undefined);
      const cursor = isEarly ? undefined : main.log.head;
      const reader = sources.createReader(cursor);
      main.add(reader, cursor);
      return reader;
    }

    const reader = sources.createReader(after);
    const hasExpired = this.#expiredCursors.includes(after);
    const isUnused = main.log.head === undefined && main.readers.size === 0 && !context.hasCalls();
    if (main.log.has(after)) {
      main.add(reader, after);
    } else if (hasExpired && !isRetry) {
      reader.push(entryOf({ type: 'expired', cursor: after }));
    } else if (isUnused && !hasExpired) {
      // On a quiet feed, an extra connection would never meet a main one that has no cursor.
      this.#log = new EventLog(after);
      context.restart(new DoyenError('service-closed', 'The feed is reopening from a cursor.'));
    } else {
      sources.addExtra(reader, after, { isRetry, refusals });
    }

    return reader;
  }

  #findLocalCursor(): string | undefined {
    const cursors = [...this.#localListeners].map(({ cursor }) => cursor);
    return cursors.find((cursor) => cursor !== undefined && !this.#expiredCursors.includes(cursor));
  }

  #onExpired(context: HostContext, { head }: EventLog, after: string | undefined): void {
    // Listeners may not have received this connection's events. Unless `after` counts as expired
    // too, the next connection would start from it again, and end in the same way.
    const cursors = [after, head].filter((cursor) => cursor !== undefined);
    this.#expiredCursors = [...this.#expiredCursors, ...cursors].slice(-MAX_EXPIRED_CURSORS);
    this.#log = undefined;

    // After a connection without a cursor, the next one makes the same request, so it backs off.
    const message = head === undefined ? NO_CURSOR : "The feed's cursor has expired.";
    if (after === undefined) context.fail(new Error(message));
    else context.restart(new DoyenError('service-closed', message));
  }

  #warn(message: string): void {
    if (this.#warnings.has(message)) return;
    this.#warnings.add(message);
    console.warn(`[doyen] ${labelOf(this.#definition)}: ${message}`);
  }
}

const MAX_EXPIRED_CURSORS = 100;
const NO_CURSOR =
  'expired() was called although there was no cursor. When after is undefined, ask the server for new events only.';
