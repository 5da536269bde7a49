const FRAME_MS = 16;

/**
 * Moves a cursor for `ms`, and returns the delay of each move that the others made meanwhile, and
 * how many updates arrived.
 */
export async function moveCursor(presence, ms) {
  const delays = [];
  const seen = new Map();
  let updates = 0;
  presence.subscribe((others) => {
    for (const { id, value } of others) {
      // The moves that were skipped become visible with this one.
      for (let at = value.at; at > seen.get(id) + FRAME_MS / 2; at -= FRAME_MS)
        delays.push(Date.now() - at);
      if (value.at !== seen.get(id)) updates += 1;
      seen.set(id, value.at);
    }
  });
  const timer = setInterval(() => presence.update({ at: Date.now() }), FRAME_MS);
  await new Promise((resolve) => setTimeout(resolve, ms));
  clearInterval(timer);
  return { delays: [...delays], updates };
}

/**
 * The least that an application would write: it sends the latest position on each channel every
 * 50 ms.
 */
export function barePresence(channels) {
  let latest;
  setInterval(() => {
    if (latest) for (const channel of channels) channel.send(JSON.stringify(latest));
    latest = undefined;
  }, 50);
  return {
    update(value) {
      latest = value;
    },
    subscribe(listener) {
      for (const [id, channel] of channels.entries())
        channel.onmessage = ({ data }) => listener([{ id, value: JSON.parse(data) }]);
    },
  };
}
