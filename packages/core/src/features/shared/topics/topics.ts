import { DoyenError } from '../../../base/error.ts';
import { checkValue, FUNCTION } from '../../../base/validation.ts';
import type { TopicHandler } from '../types.ts';
import type { Reader } from './reader.ts';
import { Topic, type TopicHost } from './topic.ts';

/** The method that streams a topic. No application can have it, because names with `_` are hidden. */
export const TOPIC_METHOD = '_listen';

/** The topics of one run of a factory. */
export class Topics {
  readonly #host: TopicHost;
  readonly #topics = new Map<string, Topic>();
  #handler: TopicHandler<unknown> | undefined;

  constructor(host: TopicHost) {
    this.#host = host;
    host.signal.addEventListener('abort', () => {
      for (const topic of this.#topics.values()) topic.close(host.signal.reason);
    });
  }

  readonly onTopic = (handler: TopicHandler<unknown>): void => {
    checkValue('handler', handler, FUNCTION, 'onTopic()');
    if (this.#handler) {
      const message = 'onTopic() was called twice. Pass one handler that serves all topics.';
      throw new DoyenError('invalid-state', message);
    }
    this.#handler = handler;
  };

  readonly read = (input: unknown): Reader => {
    this.#host.signal.throwIfAborted();
    const name = String(input);
    const topic =
      this.#topics.get(name) ??
      new Topic(name, this.#host, this.#handle, () => this.#topics.delete(name));
    this.#topics.set(name, topic);
    return topic.read();
  };

  readonly #handle: TopicHandler<unknown> = (context) => {
    if (this.#handler) return this.#handler(context);
    const message =
      "the leader's factory has not called onTopic(). Call it there, or listen without a topic.";
    throw new DoyenError('not-found', message);
  };
}
