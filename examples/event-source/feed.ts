import { type Context, shared } from '@doyen/core/shared';

type Events = readonly { id: string; data: string }[];

const MAX_EVENTS = 100;

/** Runs in the leading tab only, and continues after the last event that was published. */
async function connect({ previous: events, publish, fail, signal }: Context<Events>) {
  const source = new EventSource(`/api/events?after=${events.at(-1)?.id ?? 0}`);
  source.onmessage = ({ lastEventId: id, data }) => {
    events = [...events, { id, data }].slice(-MAX_EVENTS);
    publish(events);
  };
  source.onerror = () => fail(new Error('The event stream closed'));
  source.addEventListener('unauthorized', () => fail(new Error('Unauthorized'), { retry: false }));
  signal.onabort = () => source.close();
  await new Promise((resolve) => source.addEventListener('open', resolve));
}

export const feed = shared('feed', connect, { initial: [] });
