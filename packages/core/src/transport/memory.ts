import { checkOptions, type Rules } from '../base/validation.ts';
import type {
  Lane,
  SendResult,
  Transport,
  TransportHandler,
  TransportStartOptions,
} from './transport.ts';

/** Options of {@link memory}. */
export interface MemoryOptions {
  /** Only nodes on the same network meet. @defaultValue one network shared by the whole process */
  readonly network?: MemoryNetwork;
}

/**
 * A transport between nodes of one process: for tests, examples, and several nodes in one page. It links
 * each node with all others that have the same cluster name and the same network.
 * @throws TypeError that names a wrong option.
 */
export function memory(options: MemoryOptions = {}): Transport {
  checkOptions(RULES, options, 'memory()');
  return new MemoryTransport(options.network ?? processNetwork);
}

const RULES: Rules<MemoryOptions> = {
  network: ['MemoryNetwork', 'a MemoryNetwork', (value) => value instanceof MemoryNetwork],
};

/** A place where memory transports meet. Two networks know nothing of each other. */
export class MemoryNetwork {
  /** @internal */
  readonly transports = new Map<MemoryTransport, TransportStartOptions>();
}

/** A link, as one of its ends sees it. */
interface Link {
  readonly to: MemoryTransport;
  /** Bytes on their way to the other end. */
  bytes: number;
}

/** @internal */
class MemoryTransport implements Transport {
  readonly #network: MemoryNetwork;
  /** By `peer`: both ends of a link call it the same. */
  readonly #links = new Map<string, Link>();
  #handler: TransportHandler | null = null;
  #isStarted = false;

  constructor(network: MemoryNetwork) {
    this.#network = network;
  }

  start(handler: TransportHandler, options: TransportStartOptions): void {
    if (this.#isStarted) throw new TypeError('a memory transport serves one node');
    this.#isStarted = true;
    if (options.signal.aborted) return;
    this.#handler = handler;
    options.signal.addEventListener('abort', () => void this.close());
    const { transports } = this.#network;
    for (const [other, { cluster, id, instance }] of transports) {
      if (cluster !== options.cluster) continue;
      // Two transports have one link in all their lives.
      const peer = `${instance} ${options.instance}`;
      this.#open(peer, other, id);
      other.#open(peer, this, options.id);
    }
    transports.set(this, options);
    queueMicrotask(() => this.#handler?.discovery(0));
  }

  /** Both lanes are one queue: order across lanes is more than the contract asks for. */
  send(peer: string, bytes: Uint8Array, _lane: Lane): SendResult {
    const link = this.#links.get(peer);
    if (!link || link.bytes + bytes.length > MAX_BUFFER_BYTES) return 'dropped';
    link.bytes += bytes.length;
    // A copy: two nodes must not see each other's memory, as they would not over a network.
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

  /** `id`: of the node at the other end. */
  #open(peer: string, to: MemoryTransport, id: string): void {
    this.#links.set(peer, { to, bytes: 0 });
    queueMicrotask(() => this.#reporter(peer)?.linkUp(peer, { id }));
  }

  /** The node that hears of a link; `null` once the node has closed it. */
  #reporter(peer: string): TransportHandler | null {
    return this.#links.has(peer) ? this.#handler : null;
  }

  /** The other end has closed the link. */
  #closed(peer: string): void {
    if (this.#links.delete(peer)) this.#handler?.linkDown(peer, 'closed');
  }
}

/** Over this a sender is told `queued`: as with data channels, a megabyte is ample pipelining. */
const BUFFER_HIGH_BYTES = 1024 * 1024;
/** Over this messages are dropped: room for a few of the largest channel messages (16 MiB). */
const MAX_BUFFER_BYTES = 64 * 1024 * 1024;

const processNetwork = new MemoryNetwork();
