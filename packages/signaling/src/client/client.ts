import { isText } from '../protocol/option-check.ts';
import {
  byteLength,
  CLOSE,
  type IceServer,
  MAX_DATA_BYTES,
  MAX_TOKEN_LENGTH,
  NON_RETRYABLE,
  type PeerInfo,
  PING,
  PONG,
  parseServerMessage,
  type ServerMessage,
  SUBPROTOCOL,
} from '../protocol/protocol.ts';
import { Alarm } from './alarm.ts';
import { Backoff } from './backoff.ts';
import {
  ReadyEvent,
  SignalEvent,
  SignalingErrorEvent,
  SignalingEventTarget,
  StateChangeEvent,
} from './events.ts';
import type { WebSocketConstructor, WebSocketLike } from './socket.ts';
import { View } from './view.ts';

// The client gives up an attempt that neither succeeds nor fails, as behind some proxies and captive portals.
const CONNECT_TIMEOUT_MS = 10_000;
// A server delays a refusal by up to 25 s. The client waits longer, so that it learns of the refusal.
const READY_TIMEOUT_MS = 30_000;
// The client gives up a socket that brings nothing for so long after a ping, even if it still seems open.
const PONG_TIMEOUT_MS = 10_000;
// The client resets its backoff only after so long in a room: an overloaded server may drop it before.
const UPTIME_RESET_MS = 10_000;
// A room that moves is no sign of overload, and a flapping broker moves rooms every few seconds (S5).
const DRAINED_UPTIME_RESET_MS = 2_000;
const MIN_HEARTBEAT_MS = 1_000;
const MAX_HEARTBEAT_MS = 60_000;
// The server takes 64 KiB a second. When more bytes than this wait to be sent, the network is stuck.
const MAX_BUFFERED_BYTES = 1024 * 1024;

/** `readyState` of a socket that can send. */
const OPEN = 1;
const MAX_SPREAD_MS = 60_000;

/** How to reach a room. */
export interface ClientOptions {
  /** Base address such as `wss://host/v1`; `/rooms/{room}` is appended. */
  readonly url: string;
  /** Room id: 22 to 64 characters of base64url, for instance from `roomIdOf`. */
  readonly room: string;
  /** Opaque text for the other peers of the room, at most 1 KiB. */
  readonly meta?: string;
  /** The client calls this for a fresh token before every connection. */
  readonly token?: (() => Promise<string> | string) | undefined;
  /** @defaultValue globalThis.WebSocket */
  readonly WebSocket?: WebSocketConstructor | undefined;
  /** Uniform in [0, 1). @defaultValue Math.random */
  readonly random?: () => number;
}

/**
 * `connecting`, `ready` (in the room), `waiting` (for the next attempt), `closed` (by this side),
 * `failed` (refused for good: see `code`).
 */
export type SignalingState = 'connecting' | 'ready' | 'waiting' | 'closed' | 'failed';

/** A place in one room of a signaling server, kept across losses of the socket. */
export class SignalingClient extends SignalingEventTarget {
  readonly #options: ClientOptions;
  readonly #backoff: Backoff;
  readonly #view = new View();
  /** Ends an attempt, begins the next one, or is due with the next ping. */
  #timer: Alarm | undefined;
  /** Runs while the client waits for an answer to a ping. */
  #silence: Alarm | undefined;
  /** Runs while the client waits for an answer to `probe()`. */
  #probe: Alarm | undefined;
  #state: SignalingState = 'connecting';
  #code: number | undefined;
  #reason = '';
  #peer: string | undefined;
  #resume: string | undefined;
  #iceServers: readonly IceServer[] | undefined;
  #socket: WebSocketLike | undefined;
  #attempt = 0;
  #token: string | undefined;
  #heartbeatMs = 0;
  #readyAtMs = 0;
  #maxMessageBytes = 0;
  #spreadMs: number | undefined;

  /** @internal Only `connectSignaling` and `@doyen/webrtc` call this, once they have checked the options. */
  constructor(options: ClientOptions) {
    super();
    this.#options = options;
    this.#backoff = new Backoff(options.random ?? Math.random);
    void this.#connect();
  }

  /** Id that the server issued, while `ready`. It changes when a lost place could not be resumed. */
  get peer(): string | undefined {
    return this.#peer;
  }

  /** Whether the client is in its room, or on its way there; a `statechange` event tells of changes. */
  get state(): SignalingState {
    return this.#state;
  }

  /** Close code that made the state `failed`. */
  get code(): number | undefined {
    return this.#code;
  }

  /** The reason that the server gave with that code, such as `origin not allowed`; else ''. */
  get reason(): string {
    return this.#reason;
  }

  /** The other peers in the room, as the server last told. A hint: never proof that a peer lives or died. */
  get peers(): ReadonlyMap<string, PeerInfo> {
    return this.#view.peers;
  }

  /** STUN and TURN servers that the signaling server sent with its last `ready`. */
  get iceServers(): readonly IceServer[] | undefined {
    return this.#iceServers;
  }

  /**
   * Sends `data` to one peer of the room; nothing is queued. Gives false, and has sent nothing, when the
   * client is not `ready`, when the network is stuck, or when `data` has more than 12 KiB or its frame
   * more bytes than the server takes; too large `data` also fires an `error` event `too_large`.
   * When the server refuses the signal later, an `error` event has its `ref`.
   */
  send(to: string, data: string, ref?: string): boolean {
    if (this.#state !== 'ready' || this.#socket?.readyState !== OPEN) return false;
    if (this.#socket.bufferedAmount > MAX_BUFFERED_BYTES) return false;
    const text = JSON.stringify({ type: 'signal', to, data, ref });
    // JSON escapes lengthen `data`, and the server closes the socket of a client whose frame is too large.
    if (byteLength(data) > MAX_DATA_BYTES || byteLength(text) > this.#maxMessageBytes) {
      this.dispatchEvent(new SignalingErrorEvent('too_large', { ref }));
      return false;
    }
    this.#socket.send(text);
    return true;
  }

  /** Skips the wait before the next attempt; in a room it checks that the socket is alive. */
  reconnectNow(): void {
    if (this.#state === 'waiting') void this.#connect();
    else if (this.#state === 'ready') this.#ping();
  }

  /** @internal Pings the server, and reconnects unless it responds within `timeoutMs`. */
  probe(timeoutMs: number): void {
    if (this.#state !== 'ready' || this.#probe) return;
    this.#write(PING);
    this.#probe = new Alarm(() => void this.#connect(), timeoutMs);
  }

  /** Leaves the room for good. Idempotent. */
  close(): void {
    if (this.#state === 'closed' || this.#state === 'failed') return;
    if (this.#state === 'ready') this.#write('{"type":"bye"}');
    this.#disconnect(CLOSE.bye);
    this.#resume = undefined;
    this.#setState('closed');
  }

  async #connect(): Promise<void> {
    this.#disconnect();
    const attempt = this.#attempt;
    this.#spreadMs = undefined;
    this.#after(CONNECT_TIMEOUT_MS, () => this.#retry());
    this.#setState('connecting');
    try {
      // Not at once: the application can listen to events only after the constructor has returned.
      const token = await Promise.resolve().then(() => this.#options.token?.());
      if (attempt !== this.#attempt) return;
      if (token !== undefined && !(isText(token) && byteLength(token) <= MAX_TOKEN_LENGTH))
        throw new TypeError(
          `token must be at most ${MAX_TOKEN_LENGTH} bytes, got ${isText(token) ? 'more' : token}`,
        );
      this.#open(token);
    } catch (cause) {
      if (attempt !== this.#attempt) return;
      this.#retry();
      this.dispatchEvent(new SignalingErrorEvent('token_failed', { cause }));
    }
  }

  #open(token: string | undefined): void {
    this.#token = token;
    try {
      const { WebSocket = globalThis.WebSocket } = this.#options;
      const socket: WebSocketLike = new WebSocket(addressOf(this.#options), SUBPROTOCOL);
      this.#socket = socket;
      socket.addEventListener('message', ({ data }) => {
        if (this.#socket === socket && isText(data)) this.#receive(data);
      });
      socket.addEventListener('close', ({ code, reason }) => {
        if (this.#socket === socket) this.#closed(code ?? CLOSE.goingAway, reason);
      });
      // A `close` event always follows and says more, but `ws` throws an error that has no listener.
      socket.addEventListener('error', () => undefined);
    } catch (cause) {
      // The address is valid, so a policy of the page forbids the socket, such as that on mixed content.
      this.#fail();
      this.dispatchEvent(new SignalingErrorEvent('socket_blocked', { cause }));
    }
  }

  #receive(text: string): void {
    this.#stopSilence();
    const message = parseServerMessage(text);
    if (message !== undefined) this.#handle(message);
  }

  #handle(message: ServerMessage): void {
    switch (message.type) {
      case 'welcome':
        this.#hello(message);
        return;
      case 'ready':
        this.#ready(message);
        return;
      case 'peers':
        for (const event of this.#view.replace(message.peers)) this.dispatchEvent(event);
        return;
      case 'joined':
      case 'away':
      case 'back':
      case 'left': {
        const event = this.#view.apply(message);
        if (event !== undefined) this.dispatchEvent(event);
        return;
      }
      case 'signal':
        this.dispatchEvent(new SignalEvent(message.from, message.data));
        return;
      case 'error':
        this.dispatchEvent(new SignalingErrorEvent(message.code, message));
        return;
      case 'draining':
        this.#spreadMs = Math.min(message.spreadMs, MAX_SPREAD_MS);
        return;
      case 'ping':
        this.#write(PONG);
        return;
      case 'pong':
        return;
    }
  }

  #hello({ heartbeatMs, limits }: Extract<ServerMessage, { type: 'welcome' }>): void {
    if (this.#state !== 'connecting') return;
    this.#maxMessageBytes = limits.maxMessageBytes;
    this.#heartbeatMs = Math.min(Math.max(heartbeatMs, MIN_HEARTBEAT_MS), MAX_HEARTBEAT_MS);
    this.#after(READY_TIMEOUT_MS, () => this.#retry());
    const { meta } = this.#options;
    const hello = { type: 'hello', token: this.#token, resume: this.#resume, meta };
    this.#write(JSON.stringify(hello));
  }

  #ready(message: Extract<ServerMessage, { type: 'ready' }>): void {
    if (this.#state !== 'connecting') return;
    this.#peer = message.peer;
    this.#resume = message.resume;
    this.#iceServers = message.iceServers;
    this.#view.replace(message.peers);
    this.#readyAtMs = performance.now();
    this.#after(this.#heartbeatMs, () => this.#beat());
    this.#setState('ready');
    // A listener may have closed the client meanwhile.
    if (this.state === 'ready') this.dispatchEvent(new ReadyEvent());
  }

  #beat(): void {
    this.#ping();
    this.#after(this.#heartbeatMs, () => this.#beat());
  }

  /** Writes only to an open socket: browsers may close it before its `close` event, and warn of writes. */
  #write(text: string): void {
    if (this.#socket?.readyState === OPEN) this.#socket.send(text);
  }

  #ping(): void {
    this.#write(PING);
    this.#silence ??= new Alarm(() => this.#retry(), PONG_TIMEOUT_MS);
  }

  #closed(code: number, reason: string | undefined): void {
    if (NON_RETRYABLE.has(code)) this.#fail(code, reason);
    else this.#retry();
  }

  #fail(code?: number, reason = ''): void {
    this.#disconnect();
    this.#code = code;
    this.#reason = reason;
    this.#setState('failed');
  }

  /** Gives up the socket, if it has not ended by itself, and tries again later. */
  #retry(): void {
    const resetMs = this.#spreadMs === undefined ? UPTIME_RESET_MS : DRAINED_UPTIME_RESET_MS;
    const isSettled = performance.now() - this.#readyAtMs >= resetMs;
    if (this.#state === 'ready' && isSettled) this.#backoff.reset();
    this.#disconnect();
    this.#after(this.#backoff.next(this.#spreadMs), () => void this.#connect());
    this.#setState('waiting');
  }

  /** Forgets the socket and everything that belongs to it. The client ignores later events of that socket. */
  #disconnect(code?: number): void {
    this.#attempt += 1;
    this.#socket?.close(code);
    this.#socket = undefined;
    this.#peer = undefined;
    this.#timer?.cancel();
    this.#stopSilence();
  }

  /** The client waits for one thing at a time. */
  #after(delayMs: number, callback: () => void): void {
    this.#timer?.cancel();
    this.#timer = new Alarm(callback, delayMs);
  }

  #stopSilence(): void {
    this.#silence?.cancel();
    this.#silence = undefined;
    this.#probe?.cancel();
    this.#probe = undefined;
  }

  #setState(state: SignalingState): void {
    if (state === this.#state) return;
    this.#state = state;
    this.dispatchEvent(new StateChangeEvent());
  }
}

function addressOf({ url, room }: ClientOptions): string {
  const base = new URL(url);
  base.pathname = `${base.pathname.replace(/\/+$/, '')}/rooms/${room}`;
  base.hash = '';
  return base.href;
}
