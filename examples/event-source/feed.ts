import { type Context, shared } from '@doyen/core/shared';
import { type Message, readEvents } from './read-events.ts';

/** Runs in the leading tab only. It emits each event, and publishes its ID for the next run. */
async function connect({ previous, emit, publish, fail, signal }: Context<string, Message>) {
  const onMessage = (message: Message) => {
    emit(message);
    publish(message.id);
  };
  await readEvents(previous, { onMessage, onError: fail, signal });
}

export const feed = shared('feed', connect, { initial: '' });
