import type { Rule } from '@doyen/core/internal';

/**
 * Publish/subscribe messaging between server instances. Messages may be lost or duplicated and need
 * not be stored, but those from one instance on one channel must stay in order.
 */
export interface Backplane {
  /** Isolates deployments that share a broker. */
  readonly namespace: string;
  /** Publishes a message to the channel's current subscribers. */
  publish(channel: string, text: string): Promise<unknown>;
  /** Subscribes to the channels until the signal is aborted. */
  subscribe(
    channels: readonly string[],
    deliver: (text: string) => void,
    signal: AbortSignal,
  ): Promise<unknown>;
}

/** Options that `redisBackplane()` and `natsBackplane()` share. */
export interface BackplaneOptions {
  /**
   * Instances in the same namespace share their rooms. Use 1 to 64 characters from `A-Z a-z 0-9 _
   * -`.
   *
   * @defaultValue 'default'
   */
  readonly namespace?: string;
}

export const DEFAULT_NAMESPACE = 'default';

export const NAMESPACE: Required<Omit<Rule, 'isSecret'>> = {
  type: 'string',
  expected: '1 to 64 characters of A-Z a-z 0-9 _ -',
  isMet: (name) => typeof name === 'string' && /^[A-Za-z0-9_-]{1,64}$/.test(name),
};
