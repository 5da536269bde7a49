import { isText, type Rule } from '../protocol/option-check.ts';

/**
 * Carries texts between the instances of a signaling server, over a broker that the application has. It may
 * lose or double a text, and stores none. It keeps the order of the texts of one instance on one channel.
 */
export interface Backplane {
  /** Deployments with different namespaces on one broker exchange nothing. */
  readonly namespace: string;
  /** Hands a text to all instances that listen on the channel now. */
  publish(channel: string, text: string): Promise<unknown>;
  /** Listens on channels until the signal aborts. */
  subscribe(
    channels: readonly string[],
    deliver: (text: string) => void,
    signal: AbortSignal,
  ): Promise<unknown>;
}

/** Options that `redisBackplane()` and `natsBackplane()` share. */
export interface BackplaneOptions {
  /**
   * Instances with the same namespace share their rooms. It has 1 to 64 characters of `A-Z a-z 0-9 _ -`.
   *
   * @defaultValue 'default'
   */
  readonly namespace?: string;
}

export const DEFAULT_NAMESPACE = 'default';

export const NAMESPACE: Rule = [
  'string',
  '1 to 64 characters of A-Z a-z 0-9 _ -',
  (name) => isText(name) && /^[A-Za-z0-9_-]{1,64}$/.test(name),
];
