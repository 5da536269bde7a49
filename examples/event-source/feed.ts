import { type Context, shared } from '@doyen/core/shared';
import { EventSource } from 'eventsource';

/** Runs in the leading tab only. It emits each event's data, and publishes its ID for the next run. */
async function connect({ previous, emit, publish, fail, signal }: Context<string, string>) {
  // The browser's own EventSource cannot start from an ID, so this one comes from npm.
  const cursor = previous ? { 'Last-Event-ID': previous } : {};
  const source = new EventSource('/api/events', {
    fetch: (url, init) => fetch(url, { ...init, headers: { ...init.headers, ...cursor } }),
  });
  source.onmessage = ({ data, lastEventId }) => {
    emit(data);
    if (lastEventId) publish(lastEventId);
  };
  source.onerror = ({ code, message }) => fail(new Error(message), { retry: code !== 401 });

  let silence: ReturnType<typeof setTimeout> | undefined;
  const expectPing = () => {
    clearTimeout(silence);
    silence = setTimeout(() => fail(new Error('The server has gone silent')), 15_000);
  };
  source.addEventListener('ping', expectPing);
  signal.onabort = () => {
    clearTimeout(silence);
    source.close();
  };
  await new Promise((resolve) => (source.onopen = resolve));
}

export const feed = shared('feed', connect, { initial: '' });
