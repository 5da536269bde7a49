/**
 * Calls `factory.open()`, without letting a page in the back/forward cache hold it up.
 *
 * Requests for one database wait in line. If a page is cached before it has handled
 * `upgradeneeded`, it keeps its place, and the next page cannot open the database at all. Browsers
 * evict a cached page that is sent a broadcast, so each page listens while it waits, and pings the
 * others.
 */
export function requestDatabase(
  factory: IDBFactory,
  name: string,
  version?: number,
): IDBOpenDBRequest {
  const request = factory.open(name, version);
  if (!('onpagehide' in globalThis)) return request;

  const channel = new BroadcastChannel(`doyen-opening/${name}`);
  channel.onmessage = () => undefined;
  let remaining = PINGS;
  const timer = setInterval(() => {
    remaining -= 1;
    if (remaining >= 0) channel.postMessage(0);
    else stop();
  }, PING_MS);
  const stop = (): void => {
    clearInterval(timer);
    channel.close();
  };

  request.addEventListener('success', stop);
  request.addEventListener('error', stop);
  return request;
}

const PING_MS = 100;
const PINGS = 100;
