// Types for the parts of simple-peer that link.ts uses. `npm run build` generates index.js.

interface Options {
  readonly initiator: boolean;
  readonly config: {
    readonly iceServers: readonly object[];
    readonly iceTransportPolicy?: 'all' | 'relay';
  };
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
  data: [chunk: Uint8Array | string];
  error: [error: Error & { readonly code?: string }];
  close: [];
  iceStateChange: [connection: string, gathering: string];
}

export default class SimplePeer {
  constructor(options: Options);
  /** Bytes buffered in the data channel, or 0 if there is no channel. */
  readonly bufferSize: number;
  /** Whether the data channel is open. */
  readonly connected: boolean;
  /** `null` once destroyed, and absent if the platform refused to create it. */
  readonly _pc?: RTCPeerConnection | null;
  signal(data: object): void;
  send(chunk: Uint8Array | string): void;
  /** Calls `drained` once at most 64 KiB is buffered. Wait for it before writing again. */
  write(chunk: Uint8Array, drained: () => void): void;
  destroy(error?: Error): void;
  on<E extends keyof Events>(event: E, listener: (...values: Events[E]) => void): this;
  protected _channel: object | null;
  /** Adopts a data channel, whichever end created it. */
  protected _setupData(event: object): void;
}
