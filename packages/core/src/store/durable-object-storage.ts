/** The part of a Cloudflare Durable Object's `ctx.storage` that the store uses. */
export interface DurableObjectStorage extends Entries {
  transaction<T>(work: (entries: Entries) => Promise<T>): Promise<T>;
  sync(): Promise<void>;
}

export interface Entries {
  get(key: string): Promise<unknown>;
  put(key: string, value: unknown): Promise<void>;
  delete(key: string): Promise<unknown>;
}
