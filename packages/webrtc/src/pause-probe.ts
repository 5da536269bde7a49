import { IDLE_MS } from './heartbeat.ts';

/** What a probe needs from its link. */
export interface PauseProbeOwner {
  /** Opens this end of the spare channel. Returns nothing once the connection has ended. */
  open(): Pick<RTCDataChannel, 'readyState' | 'close' | 'addEventListener'> | undefined;
  /** When the last frame arrived. */
  receivedAtMs(): number;
  /** The other end's browser has confirmed that its page has sent nothing. */
  paused(): void;
}

/**
 * Tells a blocked page from a failing network, by closing a spare data channel (W23).
 *
 * A channel is closed only once the other browser has closed its half, and everything that it sent
 * before has arrived (RFC 8831, section 6.7, and RFC 6525, section 5.2.2). Chromium does its half
 * without the page. A browser that does not, and a peer without the channel, never answer.
 */
export class PauseProbe {
  readonly #owner: PauseProbeOwner;
  #spare: ReturnType<PauseProbeOwner['open']>;
  #closedAtMs = -Infinity;
  #probedAtMs = -Infinity;
  #sentAtMs = -Infinity;

  constructor(owner: PauseProbeOwner) {
    this.#owner = owner;
    this.#open();
  }

  /** Asks the other browser, at most once in each silence. */
  probe(): void {
    // Either this end has asked already, or the other page has closed the channel, and is running.
    const isUsed = this.#closedAtMs > this.#owner.receivedAtMs();
    if (isUsed || this.#spare?.readyState !== 'open') return;

    this.#probedAtMs = performance.now();
    this.#spare.close();
  }

  /** This page has sent a message. */
  onSend(): void {
    this.#sentAtMs = performance.now();
  }

  /**
   * The peer has heard nothing for a while. If this page has been sending, its pong may wait behind
   * a full congestion window. A close does not, and keeps the peer from taking it for blocked.
   */
  onPing(): void {
    if (performance.now() < this.#sentAtMs + IDLE_MS) this.#spare?.close();
  }

  #open(): void {
    try {
      this.#spare = this.#owner.open();
    } catch {
      // The id is still in use. The link works without a probe.
      this.#spare = undefined;
    }
    this.#spare?.addEventListener('close', () => this.#onClose());
  }

  #onClose(): void {
    this.#closedAtMs = performance.now();
    const isPrompt = this.#closedAtMs < this.#probedAtMs + PROMPT_MS;
    const isQuiet = this.#owner.receivedAtMs() < this.#probedAtMs;

    // Firefox 141 to 145 report the close without waiting for the other end, even while offline.
    // The channel cannot be opened again then, and neither can one whose connection has ended.
    this.#open();
    if (this.#spare && isPrompt && isQuiet) this.#owner.paused();
  }
}

/** A slower answer may have needed a retransmission, and then says nothing about the page. */
const PROMPT_MS = 400;
