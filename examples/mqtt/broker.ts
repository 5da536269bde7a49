import { type SharedContext, shared } from '@doyen/core/shared';
import { browserKey } from '@doyen/core/tabs';
import mqtt from 'mqtt';

interface Message {
  readonly topic: string;
  readonly text: string;
  readonly isRetained: boolean;
}

/** Runs in the leading tab only. It emits every message, and publishes the session's topics. */
async function connect({
  previous,
  emit,
  publish,
  fail,
  signal,
}: SharedContext<string[], Message>) {
  // Every leader resumes the same session, so the broker queues what arrives between connections.
  const clientId = await browserKey();
  signal.throwIfAborted();
  const url = `${location.origin.replace('http', 'ws')}/api/mqtt`;
  const client = mqtt.connect(url, { clientId, clean: false, keepalive: 10, reconnectPeriod: 0 });
  client.on('message', (topic, payload, { retain }) => {
    emit({ topic, text: payload.toString(), isRetained: retain });
  });
  // Acknowledges a task later, when the event has left for the other tabs. Otherwise a crash would
  // lose it. A timer would do the same, but only once a second in a hidden tab.
  const { port1, port2 } = new MessageChannel();
  client.handleMessage = (_packet, acknowledge) => {
    port1.onmessage = () => acknowledge();
    port2.postMessage(null);
  };
  client.on('error', (error) => fail(error, { retry: !/not authorized/i.test(error.message) }));
  client.on('close', () => fail(new Error('The connection closed')));
  signal.onabort = () => {
    port1.close();
    client.end(true);
  };
  const { sessionPresent } = await new Promise<mqtt.IConnackPacket>((resolve) => {
    client.once('connect', resolve);
  });

  const topics = new Set(previous);
  if (!sessionPresent && topics.size > 0) await client.subscribeAsync(previous, { qos: 1 });
  return {
    async subscribe(topic: string) {
      await client.subscribeAsync(topic, { qos: 1 }); // this also brings the retained message
      publish([...topics.add(topic)]);
    },
    async send({ topic, text }: { topic: string; text: string }) {
      await client.publishAsync(topic, text, { qos: 1, retain: true });
    },
  };
}

export const broker = shared('broker', connect, { initial: [], idempotent: ['subscribe'] });

/**
 * Passes a topic's retained message and then each new one to `listener`, until the returned function
 * is called. `onGap` runs if this tab may have missed some.
 */
export function follow(
  topic: string,
  listener: (text: string) => void,
  onGap = () => console.warn(`This tab may have missed messages on ${topic}`),
): () => void {
  let last: string | undefined;
  let state: 'unsubscribed' | 'subscribing' | 'subscribed' = 'unsubscribed';

  function receive(message: Message) {
    // The retained message comes again whenever another tab subscribes. The flag alone does not
    // identify that repeat, because some brokers also leave it on the messages that they queued.
    if (message.topic !== topic || (message.isRetained && message.text === last)) return;
    last = message.text;
    listener(message.text);
  }

  async function review() {
    const { value: topics, status } = broker.getSnapshot();
    // Clearing site data starts a new session, which has no topics.
    if (state === 'subscribed' && !topics.includes(topic)) state = 'unsubscribed';
    if (state !== 'unsubscribed' || status !== 'ready') return;
    state = 'subscribing';
    try {
      await broker.api.subscribe(topic, { timeoutMs: Infinity });
      state = 'subscribed';
    } catch (error) {
      console.error(`Could not subscribe to ${topic}`, error);
      state = 'unsubscribed'; // tries again after the next change, such as a reconnect
    }
  }

  const stop = broker.listen(receive, { onGap });
  const unsubscribe = broker.subscribe(review);
  return () => {
    unsubscribe();
    stop();
  };
}
