import { eventStream, shared } from '@doyen/core/shared';

const numbers = shared(
  'numbers',
  () => {
    const channel = new BroadcastChannel('numbers');
    return {
      broadcast(count) {
        for (let seq = 1; seq <= count; seq += 1) channel.postMessage({ seq });
      },
      read: (count) =>
        eventStream((emit, _fail, end) => {
          for (let seq = 1; seq <= count; seq += 1) emit({ seq });
          end();
          return () => undefined;
        }),
    };
  },
  { keyed: false },
);

/** Returns how many items arrived in order, and the error if the stream failed. */
async function drain(stream, count) {
  let received = 0;
  try {
    for await (const { seq } of stream) {
      if (seq !== received + 1) return { received, error: 'out of order' };
      received = seq;
      if (received === count) break;
    }
  } catch (error) {
    return { received, error: error.code };
  }
  return { received };
}

const readers = {
  async channel(count) {
    const channel = new BroadcastChannel('numbers');
    const done = new Promise((resolve) => {
      channel.onmessage = ({ data }) => data.seq === count && resolve();
    });
    await Promise.all([numbers.api.broadcast(count), done]);
    channel.close();
  },
  async stream(count) {
    const { received, error } = await drain(numbers.api.read(count), count);
    if (received !== count) throw new Error(`Read ${received} of ${count} items: ${error}`);
  },
};

globalThis.bench = {
  async open() {
    numbers.subscribe(() => undefined);
    await numbers.api.broadcast(0);
  },
  /** Returns the milliseconds that reading takes while every frame blocks for `frameMs`. */
  async readWhileBusy(reader, count, frameMs) {
    let frame = requestAnimationFrame(function block() {
      const endMs = performance.now() + frameMs;
      while (performance.now() < endMs);
      frame = requestAnimationFrame(block);
    });
    const startedAt = performance.now();
    await readers[reader](count);
    cancelAnimationFrame(frame);
    return performance.now() - startedAt;
  },
};
