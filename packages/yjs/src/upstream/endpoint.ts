import { isParams, type ProviderOptions, type WebSocketConstructor } from '../common/options.ts';

/** A server, and what sets its protocol apart from others. */
export interface Endpoint {
  readonly url: string;
  /** The protocol's name, for faults. */
  readonly protocol: string;
  /** The option that holds the credentials, for faults. */
  readonly option: 'params' | 'token';
  /** Whether another attempt may get different credentials. */
  readonly canRefresh: boolean;
  /**
   * Gets the credentials for one connection attempt. Opens nothing.
   *
   * @param options - `isAlone` keeps the attempt from sharing a socket with other documents.
   */
  prepare(options: { readonly isAlone: boolean }): Promise<Attempt>;
}

export interface Attempt {
  /** A class whose instances carry the y-websocket protocol. */
  readonly WebSocket: WebSocketConstructor;
  readonly params: Readonly<Record<string, string>>;
  /** Whether the server has said that it will ignore edits. */
  isReadOnly?(): boolean;
}

/** Describes a y-websocket server, which takes credentials as query parameters. */
export function yWebsocketEndpoint(url: string, options: ProviderOptions): Endpoint {
  const { params = {}, WebSocket = globalThis.WebSocket } = options;
  return {
    url,
    protocol: 'y-websocket',
    option: 'params',
    canRefresh: typeof params === 'function',
    async prepare() {
      const current = typeof params === 'function' ? await params() : params;
      if (isParams(current)) return { WebSocket, params: current };
      // The value probably holds a token, so the message leaves it out.
      throw new TypeError('doyenProvider(): params() must return an object of strings.');
    },
  };
}
