import type { Clock } from '../../../base/clock.ts';
import type { DoyenError } from '../../../base/error.ts';
import { pause } from '../../../base/promise.ts';
import { RestartBackoff } from '../../../node/restart-backoff.ts';
import { fromPostedError } from '../../service/delegate.ts';
import { type Listener, Outcome, type Route } from '../../service/handle.ts';
import { resourceError } from '../resource-error.ts';
import type { TopicItem } from './topic.ts';
import { TOPIC_METHOD } from './topics.ts';

/** Receives one topic. Its callbacks must not throw. */
export interface TopicListener extends Listener {
  readonly topic: string;
  /** Aborts when the listener stops. */
  readonly signal: AbortSignal;
  readonly onError: ((error: DoyenError) => void) | undefined;
}

/**
 * Passes a topic's stream to one listener. The stream starts again on each new connection, and
 * there its first item is a gap or an error, so nothing else has to notice a reconnect or a
 * failover.
 *
 * @param node - This node's clock, whether it is leaving, and where errors go without `onError`.
 */
export async function readTopic(
  route: Route,
  listener: TopicListener,
  node: {
    readonly clock: Clock & { random(): number };
    isLeaving(): boolean;
    reportUnheard(error: DoyenError, isThrown: boolean): void;
  },
): Promise<void> {
  const { topic, signal } = listener;
  const operation = `${route.name}.listen()`;
  const backoff = new RestartBackoff();
  const isWanted = () => !signal.aborted && !node.isLeaving();

  /**
   * The last error's message, so that repeats are not logged. A topic that the server keeps
   * refusing fails every 10 s, which would flood the console.
   */
  let logged: string | undefined;
  const report = (cause: unknown, isThrown = false): void => {
    const error = resourceError(route, cause);
    if (listener.onError) listener.onError(error);
    else if (error.message !== logged) node.reportUnheard(error, isThrown);
    logged = error.message;
  };

  const deliver = (item: TopicItem): void => {
    if (item.type === 'event') {
      listener.onEvent(item.event);
      return;
    }
    if (item.type === 'error') {
      report(fromPostedError(item.error, operation), item.isThrown);
      return;
    }

    // Any other type is from a later release (L8a).
    if (item.type !== 'gap') return;
    logged = undefined;
    listener.onGap();
  };

  while (isWanted()) {
    const outcome = new Outcome(operation, { isEventStream: true });
    // Passing `onRestart` makes the stream restart after a failover or an outage, instead of
    // failing.
    const options = { signal, timeoutMs: Infinity, onRestart: () => undefined };
    const startedAt = node.clock.now();

    try {
      route.call({ method: TOPIC_METHOD, args: [topic, options], scope: null, outcome });
      for await (const items of outcome.result as AsyncIterable<TopicItem[]>) {
        items.forEach(deliver);
      }
    } catch (error) {
      // The stream itself has failed, for example because its handler blocked a worker.
      if (!isWanted()) return;
      report(error);
    }

    backoff.onRunEnded(node.clock.now() - startedAt);
    await pause(node.clock, backoff.nextDelayMs(node.clock.random()));
  }
}
