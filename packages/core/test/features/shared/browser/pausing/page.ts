import { type FetchEventSourceInit, fetchEventSource } from '@microsoft/fetch-event-source';
import { type SharedContext, shared } from '../../../../../src/features/shared/index.ts';

function connect(options: FetchEventSourceInit) {
  return ({ publish, fail, signal }: SharedContext<string>) => {
    fetchEventSource('/events', {
      ...options,
      onmessage: ({ data }) => publish(data),
      signal,
      // Chromium's cache would make a second request for this URL wait for the first.
      cache: 'no-store',
    }).catch(fail);
  };
}

const initial = '';
const feeds = {
  defaults: shared('defaults', connect({}), { keyed: false, initial }),
  openWhenHidden: shared('openWhenHidden', connect({ openWhenHidden: true }), {
    keyed: false,
    initial,
  }),
  preferVisible: shared('preferVisible', connect({}), {
    keyed: false,
    initial,
    preferVisible: { afterMs: 300 },
  }),
};
for (const feed of Object.values(feeds)) feed.subscribe(() => undefined);

export type Feeds = typeof feeds;
Object.assign(globalThis, { feeds });
