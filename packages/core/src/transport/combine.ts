import { checkValue, withMethods } from '../base/validation.ts';
import { type Redeliver, Redelivery } from '../machine/members/redelivery.ts';
import type {
  Lane,
  SendResult,
  Transport,
  TransportHandler,
  TransportStartOptions,
} from './transport.ts';

/**
 * One transport out of several, such as `combine(tabs(), webrtc(…))`: one cluster over all of them. A node
 * may then have several links to another. It sends over the cheapest one that answers (that of `tabs()`
 * before others), and of equal ones over the fastest. When that link fails, the node goes on over another at
 * once, and first sends again what may have got lost. So a member gets every message of a channel, once and
 * in order, while one way to it works (M14).
 *
 * Discovery has answered once it has in every transport. When one transport cannot start, `start` closes the
 * others and throws its error.
 *
 * @throws TypeError when nothing is given, or something that is no transport, or one twice.
 */
export function combine(...transports: readonly Transport[]): Transport {
  const isTransport = withMethods('start', 'send', 'close');
  for (const transport of transports)
    checkValue('every transport', transport, isTransport, 'combine()');
  if (transports.length === 0) throw new TypeError('combine: expected one transport or more');
  if (new Set(transports).size < transports.length) {
    throw new TypeError('combine: a transport was given twice; each serves one node once');
  }
  return new CombinedTransport(transports);
}

class CombinedTransport implements Transport {
  readonly timer?: NonNullable<Transport['timer']>;
  readonly redeliver: Redeliver = (view) => {
    this.#redelivery = new Redelivery(view);
    return this.#redelivery;
  };
  readonly #transports: readonly Transport[];
  #redelivery: Redelivery | undefined;
  readonly #end = new AbortController();
  /** By transport: how many named peers are still being linked; `null` before the first answer. */
  readonly #pending: (number | null)[];
  #told: number | null = null;

  constructor(transports: readonly Transport[]) {
    this.#transports = transports;
    const timed = transports.find(({ timer }) => timer);
    if (timed?.timer) this.timer = timed.timer.bind(timed);
    this.#pending = transports.map(() => null);
  }

  start(handler: TransportHandler, options: TransportStartOptions): void {
    const end = this.#end.signal;
    const { signal } = options;
    if (signal.aborted) return void this.close();
    signal.addEventListener('abort', () => void this.close(), { signal: end });
    try {
      this.#transports.forEach((transport, index) => {
        transport.start(this.#handlerOf(index, handler), { ...options, signal: end });
      });
    } catch (error) {
      void this.close();
      throw error;
    }
  }

  send(peer: string, bytes: Uint8Array, lane: Lane): SendResult {
    const at = peer.indexOf(SEPARATOR);
    const transport = at < 0 ? undefined : this.#transports[Number(peer.slice(0, at))];
    const result = transport?.send(peer.slice(at + 1), bytes, lane) ?? 'dropped';
    if (result === 'dropped') this.#redelivery?.refused(bytes);
    return result;
  }

  async close(): Promise<void> {
    const closing = this.#transports.map(async (transport) => transport.close());
    this.#end.abort();
    await Promise.all(closing);
  }

  /** Links of different transports may have the same key: each gets the number of its transport. */
  #handlerOf(index: number, handler: TransportHandler): TransportHandler {
    const keyOf = (peer: string) => index + SEPARATOR + peer;
    return {
      linkUp: (peer, info) => handler.linkUp(keyOf(peer), info),
      linkDown: (peer, why) => handler.linkDown(keyOf(peer), why),
      message: (peer, bytes) => handler.message(keyOf(peer), bytes),
      hint: (peer, kind) => handler.hint(keyOf(peer), kind),
      lifecycle: (kind) => handler.lifecycle(kind),
      fault: (code, message, cause) => handler.fault(code, message, cause),
      discovery: (pending) => {
        this.#pending[index] = pending;
        this.#reportDiscovery(handler);
      },
    };
  }

  #reportDiscovery(handler: TransportHandler): void {
    let sum = 0;
    for (const pending of this.#pending) {
      if (pending === null) return;
      sum += pending;
    }
    if (sum === this.#told) return;
    this.#told = sum;
    handler.discovery(sum);
  }
}

const SEPARATOR = '/';
