// Joins in every way while it is being prerendered, and reports before and after it is shown.
import { type DoyenNode, join, type Transport } from '@doyen/core';
import { join as joinTabs, tabKey } from '@doyen/core/tabs';
import { webrtc } from '@doyen/webrtc';
import { joinRoom } from '../../../src/index.ts';

const signaling = `ws://${location.host}/v1`;
const room = {
  cluster: 'room',
  signaling,
  secret: 'none',
  initial: {},
  actions: {},
  wrapTransport,
};
const ways: Record<string, (options: object) => Promise<DoyenNode>> = {
  mesh: (options) =>
    join({ cluster: 'mesh', transport: webrtc({ signaling, secret: 'none' }), ...options }),
  room: async (options) => (await joinRoom({ ...room, ...options })).node,
  tabs: (options) => joinTabs({ cluster: 'tabs', ...options }),
  withoutLocks(options) {
    Object.defineProperty(navigator, 'locks', { value: undefined, configurable: true });
    const joining = joinTabs({ cluster: 'without-locks', ...options });
    Reflect.deleteProperty(navigator, 'locks');
    return joining;
  },
};

const outcomes: Record<string, string> = {};
const { request } = LockManager.prototype;
// The browser defers a request, which `tabKey()` would take for a refusal after 10 s.
LockManager.prototype.request = function (this: LockManager, ...args: unknown[]) {
  if (Object(document).prerendering) outcomes['lock'] = 'requested too early';
  return Reflect.apply(request, this, args);
};

const later = new AbortController();
const joins = Object.entries(ways).flatMap(([name, enter]) => [
  track(name, enter({})),
  track(`${name} aborted`, enter({ signal: AbortSignal.abort() })),
  track(`${name} aborted later`, enter({ signal: later.signal })),
  track(`${name} invalid`, enter({ meta: { text: 'x'.repeat(100_000) } })),
]);
joins.push(track('tabKey', tabKey()));
joins.push(track('presence', joinRoom({ ...room, presence: { at: new Date() } })));

// Each round trip lets the calls that do not wait settle.
await fetch('/');
later.abort();
await fetch('/');
await report();

await Promise.all(joins);
await report();

/** A room that has started too early takes seconds to resolve, and would look as if it waited. */
function wrapTransport(transport: Transport): Transport {
  const start = transport.start.bind(transport);
  transport.start = (...args) => {
    if (Object(document).prerendering) outcomes['transport'] = 'started too early';
    return start(...args);
  };
  return transport;
}

async function track(name: string, joining: Promise<unknown>): Promise<void> {
  outcomes[name] = 'waiting';
  outcomes[name] = await joining.then(
    () => 'joined',
    (error) => (error.name === 'AbortError' ? 'aborted' : error.message),
  );
}

function report(): Promise<Response> {
  const body = JSON.stringify({ isPrerendering: Object(document).prerendering, ...outcomes });
  return fetch('/', { method: 'POST', body });
}
