import { DoyenError } from '../../../base/error.ts';
import { checkValue, FUNCTION } from '../../../base/validation.ts';
import type { Reader } from '../reader.ts';
import type { SharedContext, TopicHandler } from '../types.ts';
import { Topic, type TopicItem, type TopicOwner } from './topic.ts';

/**
 * The method that streams a topic. No application can have it, because names with `_` are hidden.
 */
export const TOPIC_METHOD = '_listen';

/** The topics that a page or a worker serves while it leads. */
export class Topics {
  readonly #topics = new Map<string, Topic>();
  /** The handler and options of the factory's latest run. */
  #owner: TopicOwner | undefined;

  /** Begins a run of the factory, whose topics end with `signal`. Returns its `onTopic()`. */
  open(
    signal: AbortSignal,
    options: Pick<TopicOwner, 'name' | 'openTimeoutMs' | 'clock'>,
  ): SharedContext['onTopic'] {
    const owner = {
      ...options,
      handler: missingHandler as TopicHandler,
      signalOf: (topic: string) => this.#topics.get(topic)?.signal,
      onClose: (topic: string) => this.#topics.delete(topic),
    };

    this.#owner = owner;
    signal.addEventListener('abort', () => {
      for (const topic of this.#topics.values()) topic.close(signal.reason);
    });

    return (handler) => {
      checkValue('handler', handler, FUNCTION, 'onTopic()');
      if (owner.handler !== missingHandler) {
        const message = 'onTopic() was called twice. Pass one handler that serves all topics.';
        throw new DoyenError('invalid-state', message);
      }
      owner.handler = handler;
    };
  }

  /**
   * Implements {@link TOPIC_METHOD}. Like any method, it is called only while the resource is open,
   * so `#owner` is always set.
   */
  readonly read = (input: unknown): Reader<TopicItem> => {
    const name = String(input);
    const topic = this.#topics.get(name) ?? new Topic(name, this.#owner as TopicOwner);
    this.#topics.set(name, topic);
    return topic.read();
  };
}

function missingHandler(): never {
  const message =
    "the leader's factory has not called onTopic(). Call it there, or listen without a topic.";
  throw new DoyenError('not-found', message);
}
