// The subset of the Workers API that rooms use, declared here to avoid depending on Cloudflare's
// types.

/** A WebSocket that stays open while its Durable Object hibernates. */
export interface RoomSocket {
  readonly readyState: number;
  /** Missing in older runtimes. */
  readonly bufferedAmount?: number;
  accept(): void;
  send(text: string): void;
  close(code?: number, reason?: string): void;
  serializeAttachment(value: unknown): void;
  deserializeAttachment(): unknown;
}

/** A message that the runtime answers without waking the object. */
export interface AutoResponse {
  readonly request: string;
  readonly response: string;
}

/** The `ctx` of a Durable Object. */
export interface RoomContext {
  readonly storage: {
    get(key: string): Promise<unknown>;
    put(key: string, value: unknown): Promise<void>;
    deleteAll(): Promise<void>;
    getAlarm(): Promise<number | null>;
    setAlarm(time: number): Promise<void>;
  };
  acceptWebSocket(socket: RoomSocket): void;
  getWebSockets(): RoomSocket[];
  setWebSocketAutoResponse(pair: AutoResponse): void;
  getWebSocketAutoResponseTimestamp(socket: RoomSocket): Date | null;
  blockConcurrencyWhile<T>(work: () => Promise<T>): Promise<T>;
}

/** The Durable Object namespace binding in a worker's `env`. */
export interface RoomNamespace {
  idFromName(name: string): unknown;
  get(id: unknown): { fetch(request: Request): Promise<Response> };
}
