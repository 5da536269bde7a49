import { checkOptions, type Rules } from '../base/validation.ts';
import { claimTransport } from './claim.ts';
import type {
  Lane,
  SendResult,
  Transport,
  TransportHandler,
  TransportStartOptions,
} from './transport.ts';

/** Options for {@link memory}. */
export interface MemoryOptions {
  /**
   * Only nodes on the same network connect. @defaultValue one network shared by the whole process
   */
  readonly network?: MemoryNetwork;
}

/**
 * Creates an in-process transport, for tests, examples or several nodes in one page. It links all
 * nodes that share a cluster name and a network.
 *
 * @param options - Optionally selects an isolated network.
 * @returns A transport for one node.
 * @throws TypeError if an option is unknown or invalid.
 * @example
 * const node = await join({ cluster: 'test', transport: memory() });
 */
export function memory(options: MemoryOptions = {}): Transport {
  checkOptions(RULES, options, 'memory()');
  return new MemoryTransport(options.network ?? processNetwork);
}

const RULES: Rules<MemoryOptions> = {
  network: { expected: 'a MemoryNetwork', isMet: (value) => value instanceof MemoryNetwork },
};

/** An isolated network for {@link memory} transports. */
export class MemoryNetwork {
  /** @internal */
  readonly transports = new Map<MemoryTransport, TransportStartOptions>();

  /** @internal Without a tag, Vue would wrap this in a proxy, which cannot reach private fields. */
  get [Symbol.toStringTag](): string {
    return 'MemoryNetwork';
  }
}

/** One end of a link. */
interface Link {
  readonly to: MemoryTransport;
  /** Bytes in flight to the peer. */
  bytes: number;
}

/** @internal */
class MemoryTransport implements Transport {
  readonly #network: MemoryNetwork;
  /** Both ends of a link use the same key. */
  readonly #links = new Map<string, Link>();
  #handler: TransportHandler | null = null;

  constructor(network: MemoryNetwork) {
    this.#network = network;
  }

  /** Without a tag, Vue would wrap this in a proxy, which cannot reach private fields. */
  get [Symbol.toStringTag](): string {
    return 'Transport';
  }

  start(handler: TransportHandler, options: TransportStartOptions): void {
    claimTransport(this, options.instance);
    if (options.signal.aborted) return;

    this.#handler = handler;
    options.signal.addEventListener('abort', () => void this.close());

    const { transports } = this.#network;
    for (const [other, { cluster, id, instance }] of transports) {
      if (cluster !== options.cluster) continue;
      // This key is unique, because a pair of transports links only once.
      const peer = `${instance} ${options.instance}`;
      this.#open(peer, other, id);
      other.#open(peer, this, options.id);
    }

    transports.set(this, options);
    queueMicrotask(() => this.#handler?.discovery(0));
  }

  /** Both lanes share one queue, which is a stronger ordering than the contract requires. */
  send(peer: string, bytes: Uint8Array, _lane: Lane): SendResult {
    const link = this.#links.get(peer);
    if (!link || link.bytes + bytes.length > MAX_BUFFER_BYTES) return 'dropped';
    link.bytes += bytes.length;
    // Copy, as a real network would, so that nodes never share memory.
    const copy = bytes.slice();
    queueMicrotask(() => {
      link.bytes -= copy.length;
      link.to.#reporter(peer)?.message(peer, copy);
    });
    return link.bytes > BUFFER_HIGH_BYTES ? 'queued' : 'sent';
  }

  async close(): Promise<void> {
    this.#handler = null;
    this.#network.transports.delete(this);
    for (const [peer, { to }] of this.#links) queueMicrotask(() => to.#closed(peer));
    this.#links.clear();
  }

  /** @param id - The remote node's ID. */
  #open(peer: string, to: MemoryTransport, id: string): void {
    this.#links.set(peer, { to, bytes: 0 });
    queueMicrotask(() => this.#reporter(peer)?.linkUp(peer, { id }));
  }

  /** Returns the handler to notify about a link, or `null` if the link is closed. */
  #reporter(peer: string): TransportHandler | null {
    return this.#links.has(peer) ? this.#handler : null;
  }

  /** The other end has closed the link. */
  #closed(peer: string): void {
    if (this.#links.delete(peer)) this.#handler?.linkDown(peer, 'closed');
  }
}

/** Above this, `send()` returns `queued`. One megabyte is enough for pipelining. */
const BUFFER_HIGH_BYTES = 1024 * 1024;
/** Above this, messages are dropped. Fits a few maximum-size (16 MiB) channel messages. */
const MAX_BUFFER_BYTES = 64 * 1024 * 1024;

const processNetwork = new MemoryNetwork();
