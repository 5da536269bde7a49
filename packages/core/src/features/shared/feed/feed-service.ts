import { DoyenError } from '../../../base/error.ts';
import { formatDuration } from '../../../base/validation.ts';
import type { DoyenNode } from '../../../node/node.ts';
import type { Method } from '../../service/delegate.ts';
import { Outcome, ServiceHandle } from '../../service/handle.ts';
import { FEED_METHOD, type FeedResource, type FeedService, labelOf } from '../definition.ts';
import { FeedLeader } from './feed-leader.ts';
import type { FeedListener } from './feed-listener.ts';
import type { Doubt, FeedRequest } from './messages.ts';

/**
 * Gives a node the service that streams a feed to its listeners. If those streams ran on `main`,
 * they would end with each connection, and leave its last events unread (H21j).
 */
export function serveFeed(
  node: DoyenNode,
  main: ServiceHandle,
  { definition, key }: FeedResource,
  localListeners: ReadonlySet<FeedListener>,
): FeedService {
  const label = labelOf(definition);
  const host = { definition, key, main, clock: node.engine.platform, warn: warnOnce(label) };

  let leader: FeedLeader | undefined;
  function getLeader(): FeedLeader {
    if (!definition.feed) throw new DoyenError('not-found', `${label} has been redefined.`);
    leader ??= new FeedLeader(host, localListeners);
    return leader;
  }

  const streams = new ServiceHandle(node, {
    name: `${definition.name}/events`,
    factory: () => () => {
      // If this tab led again hours later, continuing its old log would replay all of those hours.
      leader?.close();
      leader = undefined;
    },
    builtIns: new Map<string, Method>([
      [FEED_METHOD, (request) => getLeader().read(request as FeedRequest)],
      [DOUBT_METHOD, (doubt) => getLeader().repairs.add(doubt as Doubt)],
    ]),
    idempotent: [],
    openTimeoutMs: Infinity,
    outlivesNode: true,
    onStatusChange: () => leader?.onStatusChange(),
  });
  forwardOnline(node, streams);

  return {
    streams,
    open: ({ signal }) => getLeader().open(signal),
    onForcedReopen: () => leader?.onForcedReopen(),
    explainTimeout: (timeoutMs) =>
      `${label} did not connect within ${formatDuration(timeoutMs)}. Check that the server flushes its headers before the first event, and that no proxy buffers the response. If your function reads events in a loop, do not await the loop. For a slow server, raise openTimeoutMs.`,
  };
}

/** Every tab does this, because the leader may be a SharedWorker, which can miss the event. */
function forwardOnline({ engine }: DoyenNode, streams: ServiceHandle): void {
  const forward = async (): Promise<unknown> => {
    const doubt: Doubt = { since: engine.platform.wallNow(), isUrgent: true };
    const outcome = new Outcome(streams.name);
    streams.call({ method: DOUBT_METHOD, args: [doubt], scope: null, outcome });
    return await outcome.result;
  };

  // The call fails if the leader is lost, and then its successor opens a new connection anyway.
  const onOnline = () => void forward().catch(() => undefined);
  globalThis.addEventListener?.('online', onOnline, { signal: engine.lifetime.signal });
}

function warnOnce(label: string): (message: string) => void {
  const logged = new Set<string>();
  return (message) => {
    if (!logged.has(message)) console.warn(`[doyen] ${label}: ${message}`);
    logged.add(message);
  };
}

const DOUBT_METHOD = '_doubt';
