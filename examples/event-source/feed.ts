import { type SharedContext, shared } from '@doyen/core/shared';
import { type Message, readEvents } from './read-events.ts';

/** Runs in the leading tab only. It emits each event, and publishes its ID for the next run. */
async function connect({ previous, emit, publish, fail, signal }: SharedContext<string, Message>) {
  await readEvents(previous, {
    signal,
    onMessage(message) {
      emit(message);
      publish(message.id);
    },
    onError: (error, code) => fail(error, { retry: code !== 401 }),
  });
}

export const feed = shared('feed', connect, { initial: '' });
