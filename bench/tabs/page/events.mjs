import { shared } from '@doyen/core/shared';

/** The bare channel's burst delays heartbeats by seconds, which would depose the tab that sends. */
const OPTIONS = { hangTimeoutMs: 60_000 };
const channel = new BroadcastChannel('events');
let onEvent = () => undefined;
let emit;
let emitOnTopic;

const feed = shared(
  'events',
  (context) => {
    ({ emit } = context);
    context.onTopic((run) => {
      emitOnTopic = run.emit;
    });
  },
  { keyed: false, ...OPTIONS },
);
feed.listen((event) => onEvent(event));
const subscribed = new Promise((onGap) => {
  feed.listen((event) => onEvent(event), { topic: 'general', onGap });
});
channel.onmessage = ({ data }) => onEvent(data);

const SENDERS = {
  doyen: (event) => emit(event),
  topic: (event) => emitOnTopic(event),
  channel(event) {
    channel.postMessage(event);
    onEvent(event);
  },
};

globalThis.bench = {
  open: () => subscribed,

  /** Starts counting. `done` resolves to the time at which the last event has arrived. */
  expect(count) {
    let received = 0;
    this.done = new Promise((resolve, reject) => {
      onEvent = ({ seq }) => {
        if (seq !== ++received) reject(new Error(`Expected event ${received}, got ${seq}`));
        if (received === count) resolve(Date.now());
      };
    });
  },

  /**
   * Returns the time of the start. With `isSpread`, each event has its own task, as from a socket.
   */
  send(sender, count, isSpread) {
    const startedAt = Date.now();
    const send = (seq) => SENDERS[sender]({ seq, topic: 'general', text: 'Hello, everyone' });
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = ({ data: seq }) => {
      send(seq);
      if (seq === count) port1.close();
    };
    for (let seq = 1; seq <= count; seq += 1) {
      if (isSpread) port2.postMessage(seq);
      else send(seq);
    }
    return startedAt;
  },
};
