// Types for the parts of simple-peer's prebuilt browser bundle that link.ts uses.
declare module 'simple-peer/simplepeer.min.js' {
  interface Options {
    readonly initiator: boolean;
    readonly config: { readonly iceServers: readonly object[] };
    readonly wrtc?: object;
  }

  /** An outgoing signal. Which fields are set depends on its kind. */
  export interface PeerSignal {
    readonly type?: 'offer' | 'answer';
    readonly sdp?: string;
    readonly candidate?: unknown;
  }

  interface Events {
    signal: [data: PeerSignal];
    connect: [];
    data: [chunk: Uint8Array];
    error: [error: Error & { readonly code?: string }];
    close: [];
    iceStateChange: [connection: string, gathering: string];
  }

  export default class SimplePeer {
    constructor(options: Options);
    /** Bytes buffered in the data channel, or 0 if there is no channel. */
    readonly bufferSize: number;
    signal(data: object): void;
    send(chunk: Uint8Array): void;
    write(chunk: Uint8Array, drained: () => void): boolean;
    destroy(): void;
    on<E extends keyof Events>(event: E, listener: (...values: Events[E]) => void): this;
  }
}
