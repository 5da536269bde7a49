import { type SharedContext, shared } from '@doyen/core/shared';
import { CloseCode, createClient, type SubscribePayload } from 'graphql-ws';

/** Runs in the leading tab only, once per connection. */
async function connect({ fail, signal }: SharedContext) {
  const client = createClient({
    url: `${location.origin.replace('http', 'ws')}/api/graphql`,
    lazy: false,
    retryAttempts: 0,
    keepAlive: 10_000,
    onNonLazyError: (cause) => fail(new Error('The connection failed', { cause })),
  });
  client.on('closed', (event) => {
    fail(event, { retry: (event as CloseEvent).code !== CloseCode.Forbidden });
  });
  // The client sends pings, but leaves it to you to notice that they go unanswered.
  let silence: ReturnType<typeof setTimeout> | undefined;
  client.on('ping', (received) => {
    if (!received) silence = setTimeout(() => fail(new Error('The server has gone silent')), 5000);
  });
  client.on('pong', (received) => received && clearTimeout(silence));
  // dispose() rejects if the connection never opened, which fail() has already reported.
  signal.onabort = () => client.dispose()?.catch(() => undefined);
  await new Promise((resolve) => client.on('connected', resolve));

  return {
    subscribe: (payload: SubscribePayload) => client.iterate(payload),
    request: (payload: SubscribePayload) =>
      new Promise((resolve, reject) => {
        client.subscribe(payload, {
          next: ({ data, errors }) => (errors ? reject(toError(errors)) : resolve(data)),
          error: (cause) => reject(toError(cause)),
          complete: () => reject(new Error('The server sent no result')),
        });
      }),
  };
}

/** The client reports an invalid operation as an array of GraphQL errors. */
function toError(cause: unknown): Error {
  return new Error(
    [cause]
      .flat()
      .map((error) => Object(error).message)
      .join(' '),
    { cause },
  );
}

export const graphql = shared('graphql', connect);
