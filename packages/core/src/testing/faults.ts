import type { FaultCode } from '../base/fault.ts';
import type { FailureCode } from '../base/reasons.ts';
import { claimTransport } from '../transport/claim.ts';
import type {
  Hint,
  Lane,
  Lifecycle,
  LinkDownReason,
  LinkInfo,
  ListedPeer,
  SendResult,
  Transport,
  TransportHandler,
  TransportStartOptions,
} from '../transport/transport.ts';

/** A transport with fault injection, for tests and demos. See {@link faults}. */
export interface FaultyTransport extends Transport {
  /** `crashed` is final; `frozen` ends with `thaw()`. */
  readonly condition: 'running' | 'frozen' | 'crashed';
  /** Permanently drops all traffic in both directions, without notifying peers. */
  crash(): void;
  /**
   * Silently drops traffic to and from a member, including on links that are created later.
   *
   * @param member - A member id, or the key of a single link.
   * @param options - With `oneWay`, only outgoing traffic is dropped.
   */
  cut(member: string, options?: { readonly oneWay?: boolean }): void;
  /** Undoes `cut()`. Dropped messages are not redelivered. */
  join(member: string): void;
  /**
   * Simulates a frozen page. The node receives `freeze` and can still send in response. After that,
   * traffic in both directions is buffered until `thaw()`.
   */
  freeze(): void;
  /** Reports `resume` to the node, then flushes incoming and outgoing traffic, in that order. */
  thaw(): void;
}

/**
 * Adds fault injection to a transport.
 *
 * @param transport - The transport to wrap.
 * @returns A transport that behaves like the original until it is crashed, cut or frozen.
 * @example
 * const transport = faults(memory());
 * const node = join({ cluster: 'test', transport });
 * transport.crash();
 */
export function faults(transport: Transport): FaultyTransport {
  return new Faulty(transport);
}

class Faulty implements FaultyTransport, TransportHandler {
  readonly redeliver?: NonNullable<Transport['redeliver']>;
  readonly #inner: Transport;
  #handler: TransportHandler | null = null;
  #condition: 'running' | 'frozen' | 'crashed' = 'running';
  /** Member id of each link, where the transport knows it. */
  readonly #members = new Map<string, string>();
  readonly #cuts = new Map<string, 'oneWay' | 'bothWays'>();
  #held: (() => void)[] = [];
  #outbox: (() => void)[] = [];
  #heldBytes = 0;
  #lostCount = 0;

  constructor(inner: Transport) {
    this.#inner = inner;
    if (inner.redeliver) this.redeliver = inner.redeliver;
  }

  /** Without a tag, Vue would wrap this in a proxy, which cannot reach private fields. */
  get [Symbol.toStringTag](): string {
    return 'Transport';
  }

  get condition(): 'running' | 'frozen' | 'crashed' {
    return this.#condition;
  }

  get wrappedTransports(): readonly Transport[] {
    return [this.#inner];
  }

  start(handler: TransportHandler, options: TransportStartOptions): void {
    claimTransport(this, options.instance);
    this.#handler = handler;
    this.#inner.start(this, options);
  }

  send(peer: string, bytes: Uint8Array, lane: Lane): SendResult {
    // As on a real network, the sender cannot tell that the message was lost.
    if (this.#condition === 'crashed' || this.#cutOf(peer) !== undefined) return 'sent';
    if (this.#condition === 'running') return this.#inner.send(peer, bytes, lane);
    if (!this.#hasRoom(bytes)) return 'dropped';
    this.#outbox.push(() => this.send(peer, bytes, lane));
    return 'queued';
  }

  async close(): Promise<void> {
    this.#handler = null;
    this.#forget();
    await this.#inner.close();
  }

  crash(): void {
    this.#condition = 'crashed';
    this.#forget();
  }

  cut(member: string, { oneWay = false }: { readonly oneWay?: boolean } = {}): void {
    this.#cuts.set(member, oneWay ? 'oneWay' : 'bothWays');
  }

  join(member: string): void {
    this.#cuts.delete(member);
  }

  freeze(): void {
    if (this.#condition !== 'running') return;
    this.#handler?.lifecycle('freeze');
    this.#condition = 'frozen';
  }

  thaw(): void {
    if (this.#condition !== 'frozen') return;
    this.#condition = 'running';
    const [held, outbox, lostCount] = [this.#held, this.#outbox, this.#lostCount];
    this.#forget();
    this.#handler?.lifecycle('resume');
    for (const report of [...held, ...outbox]) report();
    if (lostCount > 0) {
      this.#handler?.fault('transport-failed', `${lostCount} messages were lost while frozen.`);
    }
  }

  // TransportHandler, called by the wrapped transport.

  linkUp(peer: string, info?: LinkInfo): void {
    if (info?.id !== undefined) this.#members.set(peer, info.id);
    this.#report(() => this.#handler?.linkUp(peer, info));
  }

  linkDown(peer: string, why: LinkDownReason): void {
    this.#report(() => {
      this.#members.delete(peer);
      this.#handler?.linkDown(peer, why);
    });
  }

  message(peer: string, bytes: Uint8Array): void {
    // Cuts apply when a message arrives, not when it leaves the buffer.
    if (this.#cutOf(peer) === 'bothWays') return;
    if (this.#condition === 'frozen' && !this.#hasRoom(bytes)) return;
    this.#report(() => this.#handler?.message(peer, bytes));
  }

  hint(peer: string, kind: Hint): void {
    this.#report(() => this.#handler?.hint(peer, kind));
  }

  discovery(pending: number, listed?: readonly ListedPeer[]): void {
    this.#report(() => this.#handler?.discovery(pending, listed));
  }

  lifecycle(kind: Lifecycle): void {
    this.#report(() => this.#handler?.lifecycle(kind));
  }

  fault(code: FaultCode, message: string, cause?: unknown): void {
    this.#report(() => this.#handler?.fault(code, message, cause));
  }

  fail(code: FailureCode, message: string): void {
    this.#report(() => this.#handler?.fail(code, message));
  }

  #report(report: () => void): void {
    if (this.#condition === 'running') report();
    else if (this.#condition === 'frozen') this.#held.push(report);
  }

  #cutOf(peer: string): 'oneWay' | 'bothWays' | undefined {
    const member = this.#members.get(peer);
    return this.#cuts.get(peer) ?? (member === undefined ? undefined : this.#cuts.get(member));
  }

  #hasRoom({ byteLength }: Uint8Array): boolean {
    const count = this.#held.length + this.#outbox.length;
    if (count < MAX_HELD_COUNT && this.#heldBytes + byteLength <= MAX_HELD_BYTES) {
      this.#heldBytes += byteLength;
      return true;
    }
    this.#lostCount += 1;
    return false;
  }

  #forget(): void {
    this.#held = [];
    this.#outbox = [];
    this.#heldBytes = 0;
    this.#lostCount = 0;
  }
}

/** About a minute of traffic in a busy cluster. The excess is dropped, as in a browser. */
const MAX_HELD_COUNT = 16_384;
/** Four of the largest messages. */
const MAX_HELD_BYTES = 64 * 1024 * 1024;
