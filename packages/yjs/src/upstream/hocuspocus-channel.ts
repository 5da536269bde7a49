import * as decoding from 'lib0/decoding';
import type { WebSocketConstructor } from '../common/options.ts';
import type { Endpoint } from './endpoint.ts';
import { AUTH, CONNECTING, HocuspocusSocket, MESSAGE, OPEN } from './hocuspocus-socket.ts';

interface Target {
  readonly url: string;
  readonly room: string;
  readonly user: string | undefined;
  readonly token: string | (() => string | Promise<string>);
  readonly WebSocket: WebSocketConstructor;
}

/** Describes a Hocuspocus server, which takes a token in each document's first message. */
export function hocuspocusEndpoint(target: Target): Endpoint {
  return {
    url: target.url,
    protocol: 'Hocuspocus',
    option: 'token',
    canRefresh: typeof target.token === 'function',
    async prepare({ isAlone }) {
      const login = { token: await currentToken(target), isReadOnly: false };
      // The URL that y-websocket passes is ignored: it names one document, and the socket is shared.
      class Channel extends HocuspocusChannel {
        constructor() {
          super(target, login, isAlone);
        }
      }
      return { WebSocket: Channel, params: {}, isReadOnly: () => login.isReadOnly };
    },
  };
}

/**
 * Presents one document on a shared Hocuspocus socket as a WebSocket to a y-websocket server, so that
 * `Uplink` and its confirmations work unchanged (Y17). Hocuspocus's own acknowledgments are ignored,
 * because they do not say which update they are for.
 */
class HocuspocusChannel {
  // The part of the WebSocket interface that y-websocket uses.
  readonly OPEN = OPEN;
  readyState = CONNECTING;
  onopen: ((event: Event) => void) | null = null;
  onmessage: ((event: { readonly data: Uint8Array }) => void) | null = null;
  onerror: ((event: Event) => void) | null = null;
  onclose: ((event: Event) => void) | null = null;
  readonly #target: Target;
  readonly #login: { readonly token: string; isReadOnly: boolean };
  readonly #socket: HocuspocusSocket;
  #isRenewing = false;

  constructor(
    target: Target,
    login: { readonly token: string; isReadOnly: boolean },
    isAlone: boolean,
  ) {
    const { WebSocket, url, room } = target;
    this.#target = target;
    this.#login = login;
    this.#socket = isAlone
      ? new HocuspocusSocket(new WebSocket(url) as WebSocket)
      : HocuspocusSocket.for(target, room);
    this.#socket.attach(room, {
      opened: () => {
        this.readyState = OPEN;
        this.#socket.sendToken(room, login.token);
        this.onopen?.(new Event('open'));
      },
      received: (message) => this.#receive(message),
      malformed: () => this.#reportMalformed(),
      failed: (event) => this.onerror?.(event),
      closed: (code, reason) => this.#end(code, reason),
    });
  }

  send(message: Uint8Array): void {
    if (this.readyState === OPEN) this.#socket.send(this.#target.room, message);
  }

  close(): void {
    this.#detach({ isOpenOnServer: this.readyState === OPEN });
  }

  #receive(message: Uint8Array): void {
    const [type] = message;
    if (type === MESSAGE.sync || type === MESSAGE.awareness) {
      return this.onmessage?.({ data: message });
    }
    // A copy, because lib0 would read a truncated string from beyond the end of a view.
    const decoder = decoding.createDecoder(message.slice(1));
    try {
      if (type === MESSAGE.auth) this.#handleAuth(decoder);
      if (type === MESSAGE.close) {
        const reason = decoding.readVarString(decoder);
        this.#end(CODES_BY_REASON.get(reason) ?? RESET, reason);
      }
    } catch {
      // The decoder's error only says that the message is too short.
      this.#reportMalformed();
    }
  }

  #handleAuth(decoder: decoding.Decoder): void {
    switch (decoding.readVarUint(decoder)) {
      case AUTH.token:
        return void this.#renewToken();
      case AUTH.denied:
        return this.#end(UNAUTHORIZED, decoding.readVarString(decoder));
      case AUTH.authenticated:
        this.#login.isReadOnly = decoding.readVarString(decoder) === 'readonly';
    }
  }

  async #renewToken(): Promise<void> {
    if (this.#isRenewing) return;
    this.#isRenewing = true;
    try {
      const token = await currentToken(this.#target);
      if (this.readyState === OPEN) this.#socket.sendToken(this.#target.room, token);
    } catch {
      // The next connection attempt calls token() again, and reports the error if it persists.
      this.#end(RESET, 'token() failed', { isOpenOnServer: true });
    } finally {
      this.#isRenewing = false;
    }
  }

  /** An empty message is invalid in y-websocket's protocol too, so `Uplink` reports it (Y5). */
  #reportMalformed(): void {
    this.onmessage?.({ data: new Uint8Array() });
  }

  #end(code: number, reason: string, how = { isOpenOnServer: false }): void {
    if (this.readyState === CLOSED) return;
    this.#detach(how);
    // Node 20 has no CloseEvent.
    const fields = { code, reason: this.#socket.redact(reason), wasClean: code !== ABNORMAL };
    this.onclose?.(Object.assign(new Event('close'), fields));
  }

  #detach(how: { readonly isOpenOnServer: boolean }): void {
    if (this.readyState === CLOSED) return;
    this.readyState = CLOSED;
    this.#socket.detach(this.#target.room, how);
  }
}

async function currentToken({ token }: Target): Promise<string> {
  const current: unknown = typeof token === 'function' ? await token() : token;
  if (typeof current === 'string') return current;
  // An object probably holds the token, so the message names only the type.
  const got = current === null ? 'null' : typeof current;
  throw new TypeError(`hocuspocusProvider(): token() must return a string, got ${got}.`);
}

const CLOSED = 3;
const ABNORMAL = 1006;
/** Hocuspocus's own close codes. When it closes a single document, it sends only the reason. */
const [RESET, UNAUTHORIZED, FORBIDDEN] = [4205, 4401, 4403];
const CODES_BY_REASON = new Map([
  ['Unauthorized', UNAUTHORIZED],
  ['Forbidden', FORBIDDEN],
]);
