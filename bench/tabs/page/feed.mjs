import { shared, sharedFeed } from '@doyen/core/shared';
import { wallClock } from '../wall-clock.mjs';

const now = wallClock();
let onEvent = () => undefined;
const listener = (event) => onEvent(event);

/** Each resolves once it is connected. `cursor` stands for the snapshot that the tab has loaded. */
const SETUPS = {
  socket: (url, cursor) => connect(`${url}?after=${cursor}`, listener),
  emit(url) {
    const resource = shared(url, (run) => connect(url, run.emit, run), { keyed: false });
    resource.listen(listener);
    return untilReady(resource);
  },
  feed: (url, cursor) => follow(url, cursor, {}),
  compare: (url, cursor) => follow(url, cursor, { compare: (a, b) => Number(a) - Number(b) }),
};

globalThis.bench = {
  open: (setup, url, cursor) => SETUPS[setup](url, cursor),

  /** Starts counting. `done` resolves to the time that all events took, and the delay of each. */
  expect({ after, count }) {
    const delays = [];
    let startedAt;

    this.done = new Promise((resolve, reject) => {
      onEvent = ({ seq, sentAt }) => {
        startedAt ??= sentAt;
        delays.push(now() - sentAt);

        const expected = after + delays.length;
        if (seq !== expected) reject(new Error(`Expected event ${expected}, got ${seq}`));
        if (delays.length === count) resolve({ totalMs: now() - startedAt, delays });
      };
    });
  },
};

function follow(url, cursor, options) {
  const open = (run) =>
    connect(`${url}?after=${run.after ?? ''}`, (event) => run.emit(event, event.seq), run);
  const feed = sharedFeed(url, open, { keyed: false, ...options });

  feed.listen(listener, { onGap: () => cursor });
  return untilReady(feed);
}

async function connect(url, deliver, run) {
  const socket = new WebSocket(url);
  socket.onmessage = ({ data }) => deliver(JSON.parse(data));
  if (run) {
    socket.onclose = run.fail;
    run.signal.onabort = () => socket.close();
  }

  await new Promise((resolve) => (socket.onopen = resolve));
}

function untilReady(resource) {
  return new Promise((resolve) => {
    resource.subscribe(() => {
      if (resource.getSnapshot().status === 'ready') resolve();
    });
  });
}
