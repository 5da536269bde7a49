import { type Context, shared } from '@doyen/core/shared';
import { CloseCode, createClient, type SubscribePayload } from 'graphql-ws';

/** Runs in the leading tab only, once per connection. */
async function connect({ fail, signal }: Context) {
  const client = createClient({
    url: `${location.origin.replace('http', 'ws')}/api/graphql`,
    lazy: false,
    retryAttempts: 0,
    onNonLazyError: (cause) => fail(new Error('The connection failed', { cause })),
  });
  client.on('closed', (event) => {
    fail(event, { retry: (event as CloseEvent).code !== CloseCode.Forbidden });
  });
  // dispose() rejects if the connection never opened, which fail() has already reported.
  signal.onabort = () => client.dispose()?.catch(() => undefined);
  await new Promise((resolve) => client.on('connected', resolve));

  return {
    subscribe: (payload: SubscribePayload) => client.iterate(payload),
    async request(payload: SubscribePayload) {
      for await (const { data, errors } of client.iterate(payload)) {
        if (errors) throw new Error(errors[0]?.message);
        return data;
      }
      throw new Error('The server sent no result');
    },
  };
}

export const graphql = shared('graphql', connect);
