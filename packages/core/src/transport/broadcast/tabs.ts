import { DoyenError } from '../../base/error.ts';
import type { FaultCode } from '../../base/fault.ts';
import { watchPage } from '../../platform/page-lifecycle.ts';
import { blobWorker, WorkerTimer } from '../../platform/worker-timer.ts';
import { RoomScope } from '../room-scope.ts';
import type {
  Lane,
  SendResult,
  Transport,
  TransportHandler,
  TransportStartOptions,
} from '../transport.ts';
import { Links } from './links.ts';
import { type ResolvedOptions, resolveOptions, type TabsOptions } from './options.ts';

/**
 * Links between the tabs, frames and workers of one origin in one browser, without a server: a
 * BroadcastChannel carries, and a Web Lock that each node holds shows within milliseconds when it
 * has died. Frames inside other sites are in a partition of their own and meet only each other.
 *
 * If another transport of the node has a `secret`, only nodes with the same secrets are linked.
 *
 * Where there are no Web Locks (an insecure context, Node) silence alone shows a death, and a fault
 * `no-web-locks` says so. A worker is not told when its page goes into the back/forward cache: as a
 * member it then is silent, and keeps its lock.
 *
 * Throws `TypeError` or `RangeError` naming the option. The transport's `start` throws
 * `DoyenError` with code `unsupported` where the platform has no BroadcastChannel.
 */
export function tabs(options: TabsOptions = {}): TabsTransport {
  return new ChannelTransport(resolveOptions(options));
}

/** The transport that `tabs()` makes. */
export interface TabsTransport extends Transport {
  /** Calls back once after at least `delayMs`, also in a hidden page; returns how to cancel. */
  timer(callback: () => void, delayMs: number): () => void;
}

class ChannelTransport implements TabsTransport {
  readonly #options: ResolvedOptions;
  readonly #end = new AbortController();
  readonly #timers: WorkerTimer;
  #start: Start | null = null;
  #links: Links | null = null;
  #scope: RoomScope | null = null;
  #cutKeys: string[] = [];
  #openCount = 0;
  #linkCount = 0;

  constructor(options: ResolvedOptions) {
    this.#options = options;
    const { worker = blobWorker } = options;
    this.#timers = new WorkerTimer(worker, (why) => this.#fault('no-worker-timers', why));
  }

  start(handler: TransportHandler, options: TransportStartOptions): void {
    if (this.#start) throw new TypeError('A tabs transport can be started once only.');
    const channelClass = this.#options.BroadcastChannel ?? globalThis.BroadcastChannel;
    if (!channelClass) {
      const remedy = 'give one as option BroadcastChannel';
      throw new DoyenError('unsupported', `There is no BroadcastChannel here: ${remedy}.`);
    }
    this.#start = { handler, options, channelClass };
    const { signal } = options;
    if (signal.aborted || this.#end.signal.aborted) return;
    signal.addEventListener('abort', () => void this.close(), { signal: this.#end.signal });
    this.#scope = RoomScope.of(options.instance, this.#end.signal);
    this.#scope.addEventListener('change', () => this.#reopen(), { signal: this.#end.signal });
    this.#open();
    watchPage({ hide: () => this.#cut(), show: () => this.#reopen() }, this.#end.signal);
  }

  send(peer: string, bytes: Uint8Array, lane: Lane): SendResult {
    return this.#links?.send(peer, bytes, lane) ?? 'dropped';
  }

  async close(): Promise<void> {
    this.#end.abort();
    this.#links?.close();
    this.#links = null;
    this.#timers.close();
  }

  timer(callback: () => void, delayMs: number): () => void {
    return this.#timers.set(callback, delayMs);
  }

  #open(): void {
    const scope = this.#scope?.name ?? null;
    if (scope === null || !this.#start || this.#end.signal.aborted) return;
    const { handler, options, channelClass } = this.#start;
    const { name, maxLinks, locks = globalThis.navigator?.locks ?? null } = this.#options;
    this.#openCount += 1;
    this.#links = new Links({
      root: `${name}/${encodeURIComponent(options.cluster)}${scope && `#${scope}`}`,
      id: options.id,
      instance: options.instance,
      number: this.#openCount,
      maxLinks,
      BroadcastChannel: channelClass,
      locks,
      handler,
      mintKey: () => `tabs:${++this.#linkCount}`,
      lost: () => this.#reopen(),
    });
  }

  /**
   * Closes all links and releases the lock, as the page goes. The node learns of it only when the page is
   * back, since a page that goes must not act on it.
   */
  #cut(): void {
    this.#cutKeys = [...(this.#links?.keys ?? [])];
    this.#links?.close();
    this.#links = null;
  }

  /**
   * Replaces all links after the page returns from the cache, the node loses its lock, or its scope changes.
   */
  #reopen(): void {
    if (this.#links) this.#cut();
    for (const key of this.#cutKeys.splice(0)) this.#start?.handler.linkDown(key, 'failed');
    this.#open();
  }

  #fault(code: FaultCode, why: string): void {
    if (!this.#end.signal.aborted) this.#start?.handler.fault(code, why);
  }
}

interface Start {
  readonly handler: TransportHandler;
  readonly options: TransportStartOptions;
  readonly channelClass: typeof BroadcastChannel;
}
