import { pause, withResolvers } from '../../base/promise.ts';
import { MAX_FRAME_BYTES, Reassembler } from '../frames.ts';
import { type FrameChannel, Lanes } from '../lanes.ts';
import type { SharedSecret } from '../proof.ts';
import type { Lane, LinkDownReason, SendResult } from '../transport.ts';
import { type Greeting, Handshake } from './handshake.ts';
import { attempt, CLOSE, OPEN, type Socket } from './socket.ts';
import { TICK_MS, Watchdog } from './watchdog.ts';

/** How a link ended: the code and reason are those with which one end closed the socket. */
export interface Ending {
  readonly why: LinkDownReason;
  readonly code: number;
  readonly reason: string;
  /** The socket stayed silent although the listener is reachable, so there is no need to back off. */
  readonly isHalfOpen?: boolean;
}

export interface LinkEvents {
  /** Called once, when the other end has introduced itself and proved the secret, before its first message. */
  up(greeting: Greeting): void;
  message(bytes: Uint8Array): void;
  /** Called once when the link is lost, but not after this node has called `close()`. */
  down(ending: Ending): void;
}

/**
 * One socket. Both ends greet by a text, then they send frames of both lanes. The end that listens greets
 * first: an application may hand it a socket long after that was opened, and it would have missed the
 * greeting of an end that dialled.
 */
export class Link {
  isUp = false;
  /** Whether this node has dialled the other one. */
  readonly hasDialled: boolean;
  readonly #socket: Socket;
  readonly #handshake: Handshake;
  readonly #timer: (callback: () => void, delayMs: number) => () => void;
  readonly #events: LinkEvents;
  readonly #joiner = new Reassembler();
  readonly #lanes: Lanes;
  readonly #cancels = new Set<() => void>();
  readonly #watchdog: Watchdog | undefined;
  /** Time since this end last sent anything, counted in ticks. */
  #idleMs = 0;
  #heardAt = performance.now();
  /** This node has called `close()`, and is told nothing any more. */
  #isClosing = false;
  #isOver = false;
  #closed: () => void = () => undefined;

  constructor(parts: {
    readonly socket: Socket;
    readonly own: Greeting;
    readonly secret: SharedSecret | undefined;
    readonly hasDialled: boolean;
    /** Opens another socket to the same listener. Only the dialing end has it. */
    readonly connect?: (() => Socket) | undefined;
    readonly timer: (callback: () => void, delayMs: number) => () => void;
    readonly events: LinkEvents;
  }) {
    this.#socket = parts.socket;
    const { own, secret, hasDialled } = parts;
    this.hasDialled = hasDialled;
    const send = (message: string | Uint8Array) => void attempt(() => this.#socket.send(message));
    this.#handshake = new Handshake({ own, secret, hasDialled, send });
    this.#timer = parts.timer;
    this.#events = parts.events;
    this.#lanes = new Lanes(this.#channel());
    this.#watchdog =
      parts.connect &&
      new Watchdog({
        connect: parts.connect,
        ping: () => this.#write(PING),
        onDead: () => this.#refuse(CLOSE.silent, 'silent', { isHalfOpen: true }),
      });
    this.#listen(hasDialled);
    this.#watch(GREETING_MS);
  }

  send(bytes: Uint8Array, lane: Lane): SendResult {
    return this.isUp ? this.#lanes.send(bytes, lane) : 'dropped';
  }

  /** Gives data that waits half a second to leave, then closes, and resolves once the other end knows. */
  async close(code: number, reason = ''): Promise<void> {
    if (this.#isOver) return;
    this.#isClosing = true;
    const untilMs = performance.now() + CLOSING_MS;
    while (!this.#isOver && this.#lanes.isBusy && performance.now() < untilMs) {
      await pause({ timer: this.#timer }, DRAIN_MS);
    }
    // The other end has closed the socket meanwhile.
    if (this.#isOver) return;
    this.#end();
    const { promise, resolve } = withResolvers<void>();
    this.#closed = resolve;
    const cancel = this.#timer(resolve, CLOSING_MS);
    attempt(() => this.#socket.close(code, reason));
    await promise.finally(cancel);
  }

  #listen(hasDialled: boolean): void {
    const socket = this.#socket;
    socket.binaryType = 'arraybuffer';
    if (!hasDialled) {
      // Deno gives a socket to its server before it is open.
      if (socket.readyState === OPEN) this.#handshake.greet();
      else socket.addEventListener('open', () => this.#handshake.greet());
    }
    socket.addEventListener('message', ({ data }) => this.#heard(data));
    socket.addEventListener('error', () => this.#down({ why: 'failed', code: 1006, reason: '' }));
    socket.addEventListener('close', ({ code = 1006, reason = '' }) => {
      // Some edge workers keep a socket half open until this end has closed it, too.
      attempt(() => socket.close());
      this.#closed();
      this.#down({ why: code === CLOSE.done ? 'closed' : 'failed', code, reason });
    });
  }

  #heard(data: unknown): void {
    if (this.#isOver || this.#isClosing) return;
    this.#heardAt = performance.now();
    if (!this.isUp) return this.#meet(data);
    if (typeof data === 'string') return this.#onText(data);
    this.#watchdog?.reset();
    const message = data instanceof ArrayBuffer ? this.#joiner.push(new Uint8Array(data)) : null;
    if (message instanceof Uint8Array) this.#events.message(message);
    else if (message !== 'partial') this.#refuse(CLOSE.malformed, 'no frame');
  }

  #onText(text: string): void {
    if (!this.hasDialled && text === PING) return this.#keepAlive();
    const expectedBytes = Number(/^next (\d{1,5})$/.exec(text)?.[1]);
    if (this.#watchdog && expectedBytes <= MAX_FRAME_BYTES) this.#watchdog.reset(expectedBytes);
    else this.#refuse(CLOSE.malformed, 'no frame');
  }

  #tick(): void {
    this.#after(TICK_MS, () => this.#tick());
    this.#idleMs += TICK_MS;
    if (this.hasDialled) this.#watchdog?.tick();
    // The listener does not wait for a ping, which may be queued behind a large upload.
    else if (this.#idleMs >= KEEPALIVE_MS) this.#keepAlive();
  }

  #keepAlive(): void {
    // A peer that pings without reading must not make the buffer grow.
    if (!this.#socket.bufferedAmount) this.#write('next 0');
  }

  #write(data: string | Uint8Array): boolean {
    const socket = this.#socket;
    this.#idleMs = 0;
    return !this.#isOver && socket.readyState === OPEN && attempt(() => socket.send(data));
  }

  #meet(data: unknown): void {
    const refusal = this.#handshake.hear(data);
    const { met } = this.#handshake;
    if (refusal) return this.#refuse(...refusal);
    if (!met) return;
    this.isUp = true;
    this.#after(TICK_MS, () => this.#tick());
    this.#events.up(met);
  }

  /** Gives the link up when the other end is silent: a cut network may never close the socket. */
  #watch(afterMs: number): void {
    this.#after(afterMs, () => {
      const leftMs = this.#heardAt + (this.isUp ? SILENT_MS : GREETING_MS) - performance.now();
      if (leftMs > 0) this.#watch(leftMs);
      else this.#refuse(CLOSE.silent, 'silent');
    });
  }

  #refuse(code: number, reason: string, details?: Pick<Ending, 'isHalfOpen'>): void {
    attempt(() => this.#socket.close(code, reason));
    this.#down({ why: 'failed', code, reason, ...details });
  }

  #down(ending: Ending): void {
    if (this.#isOver) return;
    this.#end();
    if (!this.#isClosing) this.#events.down(ending);
  }

  #end(): void {
    this.#isOver = true;
    this.#watchdog?.reset();
    for (const cancel of this.#cancels) cancel();
  }

  #after(delayMs: number, act: () => void): void {
    const cancel = this.#timer(() => {
      this.#cancels.delete(cancel);
      act();
    }, delayMs);
    this.#cancels.add(cancel);
  }

  #channel(): FrameChannel {
    const socket = this.#socket;
    const send = (frame: Uint8Array): boolean => {
      // A WebSocket reports no progress within a message, so a slow download would look like silence.
      if (!this.hasDialled && frame.length > ANNOUNCE_BYTES) this.#write(`next ${frame.length}`);
      return this.#write(frame);
    };
    const drain = (drained: () => void): void =>
      this.#after(DRAIN_MS, () => {
        if ((socket.bufferedAmount ?? 0) > MAX_FRAME_BYTES) drain(drained);
        else drained();
      });
    return {
      get bufferedBytes() {
        return socket.bufferedAmount ?? 0;
      },
      send,
      sendThen: (frame, drained) => {
        send(frame);
        // A socket has no event for this, so `drain` looks at its buffer again and again.
        drain(drained);
      },
    };
  }
}

/** This node gives a link up when the other end has not greeted within this time. */
const GREETING_MS = 10_000;
/** A member that lives sends something every few seconds, or once a minute from a hidden page. */
const SILENT_MS = 120_000;
/** A node that leaves waits so long for the other end to close the socket, too. */
const CLOSING_MS = 500;
const DRAIN_MS = 4;
const KEEPALIVE_MS = 1500;
/** Smaller frames arrive before the watchdog acts, even on the slowest supported link. */
const ANNOUNCE_BYTES = 4096;
const PING = 'ping';
