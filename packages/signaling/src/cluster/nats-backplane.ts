import { checkOptions, withMethods } from '../protocol/option-check.ts';
import {
  type Backplane,
  type BackplaneOptions,
  DEFAULT_NAMESPACE,
  NAMESPACE,
} from './backplane.ts';

/** What a backplane needs of a connection; those of `@nats-io/transport-node` have it. */
interface NatsConnection {
  publish(subject: string, text: string): void;
  subscribe(
    subject: string,
    options: { callback: (error: Error | null, message: { string(): string }) => void },
  ): { unsubscribe(): void };
}

/** Options of `natsBackplane()`. */
export interface NatsBackplaneOptions extends BackplaneOptions {
  /**
   * A connection of `@nats-io/transport-node`. Give it `maxReconnectAttempts: -1`: by default it is closed
   * for good when the broker was away for some 20 s.
   */
  readonly connection: NatsConnection;
}

/**
 * Instances share their rooms over the subjects of NATS, without JetStream.
 *
 * @throws TypeError or RangeError naming the option.
 */
export function natsBackplane(options: NatsBackplaneOptions): Backplane {
  const rules = { connection: withMethods('publish', 'subscribe'), namespace: NAMESPACE };
  checkOptions<NatsBackplaneOptions>(rules, options, ['connection'], 'natsBackplane()');
  const { connection, namespace = DEFAULT_NAMESPACE } = options;
  return {
    namespace,
    publish: async (channel, text) => connection.publish(channel, text),
    async subscribe(channels, deliver, signal) {
      for (const channel of channels) {
        const callback = (error: Error | null, message: { string(): string }): void => {
          // NATS sends an error when it refuses the subscription. The instance then reports the silence.
          if (error === null) deliver(message.string());
        };
        const subscription = connection.subscribe(channel, { callback });
        signal.addEventListener('abort', () => subscription.unsubscribe());
      }
    },
  };
}
