import { checkRequired, withMethods } from '@doyen/core/internal';
import {
  type Backplane,
  type BackplaneOptions,
  DEFAULT_NAMESPACE,
  NAMESPACE,
} from './backplane.ts';

/** The subset of a `@nats-io/transport-node` connection that the backplane uses. */
interface NatsConnection {
  publish(subject: string, text: string): void;
  subscribe(
    subject: string,
    options: { callback: (error: Error | null, message: { string(): string }) => void },
  ): { unsubscribe(): void };
}

/** Options for {@link natsBackplane}. */
export interface NatsBackplaneOptions extends BackplaneOptions {
  /**
   * A `@nats-io/transport-node` connection. Create it with `maxReconnectAttempts: -1`, because by
   * default it closes permanently after an outage of about 20 s.
   */
  readonly connection: NatsConnection;
}

/**
 * Shares rooms between server instances over NATS. JetStream is not required.
 *
 * @param options - The connection and an optional namespace.
 * @returns A value for the server's `backplane` option.
 * @throws `TypeError` or `RangeError` if an option is unknown or invalid.
 * @example
 * const connection = await connect({ maxReconnectAttempts: -1 });
 * createSignalingServer({ backplane: natsBackplane({ connection }) });
 */
export function natsBackplane(options: NatsBackplaneOptions): Backplane {
  const rules = { connection: withMethods('publish', 'subscribe'), namespace: NAMESPACE };
  checkRequired<NatsBackplaneOptions>(rules, options, ['connection'], 'natsBackplane()');

  const { connection, namespace = DEFAULT_NAMESPACE } = options;
  if (Object(connection).options?.noEcho) {
    throw new TypeError(
      'natsBackplane(): the connection has noEcho, but an instance must hear its own heartbeats to become ready. Pass a connection without that option.',
    );
  }

  return {
    namespace,
    publish: async (channel, text) => connection.publish(channel, text),
    async subscribe(channels, deliver, signal) {
      for (const channel of channels) {
        const callback = (error: Error | null, message: { string(): string }): void => {
          // An error means NATS rejected the subscription, which surfaces as a silent backplane.
          if (error === null) deliver(message.string());
        };
        const subscription = connection.subscribe(channel, { callback });
        signal.addEventListener('abort', () => subscription.unsubscribe());
      }
    },
  };
}
