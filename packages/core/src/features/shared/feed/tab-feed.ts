import { checkOptions, FUNCTION, type Rules } from '../../../base/validation.ts';
import { SYSTEM_CLOCK } from '../../../base/within.ts';
import type { Feed, FeedResource } from '../definition.ts';
import { FeedLeader } from './feed-leader.ts';
import { FeedListener, type ListenerClock } from './feed-listener.ts';
import type { FeedListenOptions } from './types.ts';

/** Creates one tab's part in a feed. Its listeners outlive the nodes that the resource joins. */
export function createFeed(resource: FeedResource, clock = PAGE_CLOCK): Feed {
  const listeners = new Set<FeedListener>();

  return {
    listen(onEvent, options) {
      checkOptions(LISTEN_RULES, options, 'listen()');
      if (!resource.canOpen()) return () => undefined;

      const listener = new FeedListener(resource, { ...options, onEvent }, clock);
      listeners.add(listener);
      return () => {
        if (listeners.delete(listener)) listener.stop();
      };
    },
    serve: (node) => new FeedLeader(node, resource.definition, listeners),
    reset() {
      for (const listener of listeners) listener.stop();
      listeners.clear();
    },
  };
}

const LISTEN_RULES: Rules<FeedListenOptions> = { onGap: FUNCTION, onError: FUNCTION };
/** A listener loads its first snapshot before there is a node whose clock it could use. */
const PAGE_CLOCK: ListenerClock = {
  alarm: (callback, delayMs) => SYSTEM_CLOCK.timer(callback, delayMs),
  wallNow: () => Date.now(),
  random: () => Math.random(),
};
