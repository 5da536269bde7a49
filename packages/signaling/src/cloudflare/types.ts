// The part of Cloudflare's platform that the rooms use. Its own types come in a package that other users
// of signaling do not have.

/** A WebSocket that stays open while its Durable Object sleeps. */
export interface RoomSocket {
  readonly readyState: number;
  /** Missing in older versions of the platform. */
  readonly bufferedAmount?: number;
  accept(): void;
  send(text: string): void;
  close(code?: number, reason?: string): void;
  serializeAttachment(value: unknown): void;
  deserializeAttachment(): unknown;
}

/** The platform answers this request by itself, without waking the object. */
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

/** The binding to the rooms in the `env` of a worker. */
export interface RoomNamespace {
  idFromName(name: string): unknown;
  get(id: unknown): { fetch(request: Request): Promise<Response> };
}
