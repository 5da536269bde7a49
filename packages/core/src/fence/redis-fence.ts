import { DoyenError } from '../base/error.ts';
import { checkToken, type FencingToken } from '../base/token.ts';
import {
  checkRequired,
  checkValue,
  formatValue,
  hasMethods,
  NAME,
  type Rule,
  type Rules,
} from '../base/validation.ts';
import type { Fence } from './fence.ts';
import { FencedError } from './fenced-error.ts';
import { type FenceOptions, storedMark } from './mark.ts';
import { REDIS_SCRIPT } from './redis-script.ts';
import type { FenceVerdict } from './verdict.ts';

/** The part of a Redis client that the fence uses. Both `redis` and `ioredis` satisfy it. */
export type RedisClient =
  | { sendCommand(words: string[]): Promise<unknown> }
  | {
      getSlotMaster: unknown;
      sendCommand(key: string, isReadOnly: boolean, words: string[]): Promise<unknown>;
    }
  | { call(command: string, ...words: string[]): Promise<unknown> };

/** A command name, followed by its key and any other arguments. */
export type RedisCommand = readonly [name: string, ...words: (string | number)[]];

/** Options for {@link redisFence}. */
export interface RedisFenceOptions extends FenceOptions {
  /** A connected `redis` or `ioredis` client, which may be a cluster client. No `keyPrefix`. */
  readonly client: RedisClient;
  /**
   * The key of the hash that stores the high-water mark. On Redis Cluster it must share a hash tag
   * with the keys that effects write, as in `{orders}:fence` and `{orders}:checkpoint`.
   */
  readonly key: string;
}

/**
 * Creates a fence in Redis.
 *
 * An effect is a list of up to 1024 commands, which run in the script that checks the token.
 * `admit()` returns their replies. If a command fails, it rejects with the client's error. Redis
 * does not roll back the high-water mark or earlier commands.
 *
 * The high-water mark never expires, but is only as durable as the Redis configuration. Use
 * `appendonly yes`, `appendfsync always` and a `maxmemory-policy` that keeps keys without an
 * expiry. A Redis failover can lose recent writes, so also use `WAIT` or a single primary.
 *
 * @param options - The client and the key for the high-water mark.
 * @returns A fence whose effects are lists of commands.
 * @throws TypeError or RangeError if an option is unknown or invalid.
 * @example
 * const client = await createClient().on('error', console.error).connect();
 * const fence = redisFence({ client, key: '{orders}:fence' });
 * await fence.admit(term.token, [['SET', '{orders}:checkpoint', 42]]);
 */
export function redisFence(
  options: RedisFenceOptions,
): Fence<readonly RedisCommand[], readonly unknown[]> {
  checkRequired(RULES, options, ['key', 'client'], 'redisFence()');
  checkClient(options);
  return new RedisFence(options);
}

class RedisFence implements Fence<readonly RedisCommand[], readonly unknown[]> {
  readonly #options: RedisFenceOptions;

  constructor(options: RedisFenceOptions) {
    this.#options = options;
  }

  /** Without a tag, Vue would wrap this in a proxy, which cannot reach private fields. */
  get [Symbol.toStringTag](): string {
    return 'Fence';
  }

  async open(token: FencingToken): Promise<void> {
    await this.admit(token, []);
  }

  async admit(token: FencingToken, effect: readonly RedisCommand[]): Promise<readonly unknown[]> {
    const { cluster, epoch, holder } = checkToken(token);
    checkEffect(effect);

    const keys = effect.flatMap(([, key]) => (key === undefined ? [] : [String(key)]));
    const words = effect.flatMap((command) => [command.length, ...command].map(String));
    const { key, cluster: only = '' } = this.#options;
    const [verdict, detail] = await this.#run(
      [key, ...keys],
      [...[cluster, String(epoch), holder, only], ...words],
    );

    if (verdict === 'admitted') return detail as unknown[];
    throw new FencedError(token, { verdict, highestEpoch: Number(detail) });
  }

  async highestEpoch(): Promise<number> {
    const fields = ['cluster', 'epoch', 'holder', 'format'];
    const mark = await this.#send('HMGET', this.#options.key, ...fields);
    const [cluster, epoch, holder, format] = Array.isArray(mark) ? mark : [];
    if (cluster === null && epoch === null && holder === null && !format) return 0;
    return storedMark({ cluster, epoch: Number(epoch), holder, format }).epoch;
  }

  async #run(keys: readonly string[], words: readonly string[]): Promise<[FenceVerdict, unknown]> {
    const reply = await this.#send('EVAL', REDIS_SCRIPT, String(keys.length), ...keys, ...words);

    if (!Array.isArray(reply)) {
      throw new DoyenError(
        'fence-failed',
        `redisFence(): expected an array reply from Redis, got ${formatValue(reply)}`,
      );
    }

    const [verdict, detail] = reply;
    // This throws, and says whether the mark is damaged or newer.
    if (verdict === 'unreadable') storedMark({ format: detail });
    return [verdict, detail];
  }

  #send(command: string, ...words: string[]): Promise<unknown> {
    const { client, key } = this.#options;
    // Check for call() first: ioredis also has sendCommand(), with a different signature.
    if ('call' in client) return client.call(command, ...words);
    // No command counts as read-only, because a replica may have an outdated high-water mark.
    if ('getSlotMaster' in client) return client.sendCommand(key, false, [command, ...words]);
    return client.sendCommand([command, ...words]);
  }
}

function checkClient({ client, key }: RedisFenceOptions): void {
  if ('getSentinelNode' in client) {
    throw new TypeError(
      'redisFence(): a client from createSentinel() is not supported. Pass an ioredis client with the sentinels option.',
    );
  }

  // A client prefixes the script's keys, but cannot know which of its arguments are keys too.
  const { options, _options: clusterOptions } = Object(client);
  const prefix = (options ?? clusterOptions)?.keyPrefix || options?.redisOptions?.keyPrefix;
  if (prefix) {
    throw new TypeError(
      `redisFence(): the client has a keyPrefix, which an effect's commands would ignore. Pass a client without one, and write keys in full. If Redis has the key ${JSON.stringify(prefix + key)}, pass that as key, to keep the high-water mark.`,
    );
  }
}

function checkEffect(effect: readonly RedisCommand[]): void {
  checkValue('effect', effect, LIST, 'fence.admit()');
  for (const command of effect) checkValue('a command', command, LIST, 'fence.admit()');
  if (effect.length > MAX_COMMANDS) {
    throw new RangeError(`effect must be at most ${MAX_COMMANDS} commands, got ${effect.length}`);
  }
  for (const { length } of effect) {
    if (length >= 1 && length <= MAX_COMMAND_WORDS) continue;
    throw new RangeError(`a command must be 1 to ${MAX_COMMAND_WORDS} words, got ${length}`);
  }
}

const LIST: Rule = { expected: 'an array', isMet: Array.isArray };
const CLIENT: Rule = {
  expected: 'an object with call or sendCommand',
  isMet: (client) => hasMethods(client, 'call') || hasMethods(client, 'sendCommand'),
};

const RULES: Rules<RedisFenceOptions> = { cluster: NAME, client: CLIENT, key: NAME };

// Redis serves no other client while the script runs.
const MAX_COMMANDS = 1024;
// Lua unpacks a command onto its stack, which is limited to 8000 entries.
const MAX_COMMAND_WORDS = 4096;
