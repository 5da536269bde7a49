import {
  DoyenError,
  type Lane,
  type SendResult,
  type Transport,
  type TransportHandler,
  type TransportStartOptions,
} from '@doyen/core';
import { declareSecret, loadSecret, watchPage } from '@doyen/core/internal';
import { Links } from './links.ts';
import { type CheckedOptions, checkOptions, type WebRtcOptions } from './options.ts';
import { openRoom, type Room } from './room.ts';

/**
 * Links between browsers, devices and processes over WebRTC data channels; the peers find each
 * other through a signaling server, which the open links do not need any more. Without a `secret` the
 * server can read the signals, and could put itself between two peers.
 *
 * Throws `TypeError` or `RangeError` naming the option. The transport's `start` throws
 * `DoyenError` with code `unsupported` where the platform has no WebRTC or WebSocket and none was
 * given.
 */
export function webrtc(options: WebRtcOptions): Transport {
  return new WebRtcTransport(checkOptions(options));
}

class WebRtcTransport implements Transport {
  readonly #options: CheckedOptions;
  #links: Links | null = null;
  #end = new AbortController();

  constructor(options: CheckedOptions) {
    this.#options = options;
  }

  start(handler: TransportHandler, options: TransportStartOptions): void {
    checkPlatform(this.#options);
    if (options.signal.aborted) return;
    this.#end.abort();
    this.#end = new AbortController();
    const { cluster, id, instance, signal } = options;
    const enter = (room: Room) => {
      const open = () => new Links(this.#options, room, { id, instance }, handler);
      this.#links = open();
      this.#watchPage(handler, open);
    };
    signal.addEventListener('abort', () => void this.close(), { signal: this.#end.signal });
    const { secret } = this.#options;
    if (secret === undefined) return enter(openRoom(cluster));
    const { signal: end } = this.#end;
    declareSecret(secret, instance, end);
    // Pages without a secret do not load the ciphers.
    Promise.all([import('./private-room.ts'), loadSecret(secret)]).then(
      ([{ PrivateRoom }, shared]) => end.aborted || enter(new PrivateRoom(shared, cluster)),
      (error) => end.aborted || handler.fault('secret-unavailable', `${NOT_LOADED} (${error}).`),
    );
  }

  send(peer: string, bytes: Uint8Array, lane: Lane): SendResult {
    return this.#links?.send(peer, bytes, lane) ?? 'dropped';
  }

  async close(): Promise<void> {
    const links = this.#links;
    this.#links = null;
    this.#end.abort();
    await links?.close(LINGER_MS);
  }

  /** Closes the links when the page goes, and makes new ones when it comes back. */
  #watchPage(handler: TransportHandler, open: () => Links): void {
    let cutKeys: readonly string[] = [];
    const hide = () => {
      cutKeys = this.#links?.keys ?? [];
      void this.#links?.close(0);
      this.#links = null;
    };
    const show = () => {
      // The node learns only now that its links have closed: a page that goes must not act on that.
      for (const key of cutKeys) handler.linkDown(key, 'closed');
      this.#links ??= open();
    };
    watchPage({ hide, show, online: () => this.#links?.nudge() }, this.#end.signal);
  }
}

function checkPlatform(options: CheckedOptions): void {
  const needs = [
    ['rtc', 'RTCPeerConnection', '@roamhq/wrtc'],
    ['WebSocket', 'WebSocket', 'ws'],
  ] as const;
  for (const [option, name, example] of needs) {
    if (options[option] || Reflect.get(globalThis, name)) continue;
    const remedy = `give one as option ${option}, in Node from ${example}`;
    throw new DoyenError('unsupported', `There is no ${name} here: ${remedy}. Nothing started.`);
  }
}

const NOT_LOADED =
  'The part of @doyen/webrtc for secrets did not load, so this node finds no peers until the page is loaded anew';

/** What close() gives the last messages to leave: half of what a leaving node waits in all. */
const LINGER_MS = 500;
