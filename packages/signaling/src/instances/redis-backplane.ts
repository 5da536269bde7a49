import { checkOptions, withMethods } from '../option-check.ts';
import {
  type Backplane,
  type BackplaneOptions,
  DEFAULT_NAMESPACE,
  NAMESPACE,
} from './backplane.ts';

/** What a backplane needs of a client of the package `redis`. */
interface NodeRedis {
  publish(channel: string, text: string): Promise<unknown>;
  duplicate(): {
    readonly isOpen: boolean;
    on(event: 'error', listener: () => void): unknown;
    connect(): Promise<unknown>;
    subscribe(channels: string[], listener: (text: string) => void): Promise<unknown>;
    destroy(): void;
  };
}

/** What a backplane needs of a client of the package `ioredis`. Clients of `redis` have no `call`. */
interface IoRedis {
  call: unknown;
  publish(channel: string, text: string): Promise<unknown>;
  duplicate(): {
    on(event: 'error', listener: () => void): unknown;
    on(event: 'message', listener: (channel: string, text: string) => void): unknown;
    subscribe(...channels: string[]): Promise<unknown>;
    disconnect(): void;
  };
}

/** Options of `redisBackplane()`. */
export interface RedisBackplaneOptions extends BackplaneOptions {
  /** A connected client of the package `redis` or `ioredis`. */
  readonly client: NodeRedis | IoRedis;
}

/**
 * Instances share their rooms over the channels of Redis or Valkey; nothing is stored there. The backplane
 * publishes with the client that it is handed, and makes a second connection like it to listen.
 *
 * @throws TypeError or RangeError naming the option.
 */
export function redisBackplane(options: RedisBackplaneOptions): Backplane {
  const client = withMethods('publish', 'duplicate');
  checkOptions<RedisBackplaneOptions>(
    { client, namespace: NAMESPACE },
    options,
    ['client'],
    'redisBackplane()',
  );
  return new RedisBackplane(options);
}

class RedisBackplane implements Backplane {
  readonly namespace: string;
  readonly #client: NodeRedis | IoRedis;
  #waitingLength = 0;

  constructor({ client, namespace = DEFAULT_NAMESPACE }: RedisBackplaneOptions) {
    this.namespace = namespace;
    this.#client = client;
  }

  async publish(channel: string, text: string): Promise<void> {
    if (this.#waitingLength > WAITING_LENGTH_MAX) throw new Error('Redis does not answer');
    this.#waitingLength += text.length;
    try {
      await this.#client.publish(channel, text);
    } finally {
      this.#waitingLength -= text.length;
    }
  }

  async subscribe(
    channels: readonly string[],
    deliver: (text: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    if ('call' in this.#client) {
      const subscriber = this.#client.duplicate();
      signal.addEventListener('abort', () => subscriber.disconnect());
      subscriber.on('error', connectsAgain);
      subscriber.on('message', (_, text) => deliver(text));
      await subscriber.subscribe(...channels);
    } else {
      const subscriber = this.#client.duplicate();
      signal.addEventListener('abort', () => subscriber.isOpen && subscriber.destroy());
      subscriber.on('error', connectsAgain);
      await subscriber.connect();
      await subscriber.subscribe([...channels], deliver);
    }
  }
}

// While Redis is away its client keeps all texts in memory, so the backplane refuses more than this.
const WAITING_LENGTH_MAX = 16 * 1024 * 1024;

/** Without a listener an error would end the process. An instance that hears nothing subscribes anew. */
const connectsAgain = (): void => undefined;
