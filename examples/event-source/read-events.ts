import { EventSource } from 'eventsource';

/** One event from the server. */
export interface Message {
  readonly data: string;
  readonly id: string;
  /** The ID of the event before this one. */
  readonly after: string;
}

interface Reader {
  readonly onMessage: (message: Message) => void;
  /** `code` is the HTTP status, if any. After a network error, the source reconnects by itself. */
  readonly onError: (error: Error, code?: number) => void;
  readonly signal: AbortSignal;
}

/** Reads the events that follow the ID `start`, until `signal` aborts. Resolves once it is connected. */
export async function readEvents(start: string, { onMessage, onError, signal }: Reader) {
  // The browser's own EventSource cannot start from an ID, so this one comes from npm.
  const cursor = start ? { 'Last-Event-ID': start } : {};
  const source = new EventSource('/api/events', {
    fetch: (url, init) => fetch(url, { ...init, headers: { ...cursor, ...init.headers } }),
  });
  let id = start;
  // With `onmessage`, this package would drop the connection if a listener threw.
  source.addEventListener('message', ({ data, lastEventId }) => {
    const after = id;
    id = lastEventId || id;
    // A closed source still reports the rest of the chunk that it was reading.
    if (!signal.aborted) onMessage({ data, id, after });
  });
  source.onerror = ({ code, message }) => onError(new Error(message), code);

  let silence: ReturnType<typeof setTimeout> | undefined;
  source.addEventListener('ping', () => {
    clearTimeout(silence);
    silence = setTimeout(() => onError(new Error('The server has gone silent')), 15_000);
  });
  signal.onabort = () => {
    clearTimeout(silence);
    source.close();
  };
  await new Promise((resolve) => (source.onopen = resolve));
}
