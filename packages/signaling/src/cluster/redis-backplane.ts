import { checkOptions, withMethods } from '../protocol/option-check.ts';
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
    publish(channel: string, text: string): Promise<unknown>;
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
    publish(channel: string, text: string): Promise<unknown>;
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
 * duplicates the client twice, to publish and to subscribe, and replaces both connections if they go silent.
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
  /** One for each active subscription. The application's own client cannot be replaced if it goes silent. */
  #publishers: Publisher[] = [];
  #waitingLength = 0;

  constructor({ client, namespace = DEFAULT_NAMESPACE }: RedisBackplaneOptions) {
    this.namespace = namespace;
    this.#client = client;
  }

  async publish(channel: string, text: string): Promise<void> {
    if (this.#waitingLength > MAX_WAITING_LENGTH) throw new Error('Redis does not answer');
    this.#waitingLength += text.length;
    try {
      await (this.#publishers.at(-1) ?? this.#client).publish(channel, text);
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
      const [publisher, subscriber] = [this.#client.duplicate(), this.#client.duplicate()];
      for (const connection of [publisher, subscriber]) {
        signal.addEventListener('abort', () => connection.disconnect());
        connection.on('error', connectsAgain);
      }
      this.#addPublisher(publisher, signal);
      subscriber.on('message', (_, text) => deliver(text));
      await subscriber.subscribe(...channels);
    } else {
      const [publisher, subscriber] = [this.#client.duplicate(), this.#client.duplicate()];
      for (const connection of [publisher, subscriber]) {
        signal.addEventListener('abort', () => connection.isOpen && connection.destroy());
        connection.on('error', connectsAgain);
      }
      this.#addPublisher(publisher, signal);
      await Promise.all([publisher.connect(), subscriber.connect()]);
      await subscriber.subscribe([...channels], deliver);
    }
  }

  #addPublisher(connection: Publisher, signal: AbortSignal): void {
    const pending = new Set<(error: Error) => void>();
    const publisher: Publisher = {
      publish: (channel, text) =>
        new Promise((resolve, reject) => {
          pending.add(reject);
          void connection
            .publish(channel, text)
            .then(resolve, reject)
            .finally(() => pending.delete(reject));
        }),
    };
    this.#publishers.push(publisher);
    signal.addEventListener('abort', () => {
      this.#publishers = this.#publishers.filter((other) => other !== publisher);
      // A client that is closed while reconnecting may never settle its queue, which counts toward the limit.
      const error = new Error(
        'Publishing to Redis failed: the connection was closed before Redis replied.',
      );
      for (const reject of pending) reject(error);
    });
  }
}

type Publisher = Pick<Backplane, 'publish'>;

// While Redis is away its client keeps all texts in memory, so the backplane refuses more than this.
const MAX_WAITING_LENGTH = 16 * 1024 * 1024;

/** Without a listener an error would end the process. An instance that hears nothing subscribes anew. */
const connectsAgain = (): void => undefined;
