/**
 * The channels whose message has yet to arrive. While a page is in the back/forward cache, Chromium
 * would otherwise garbage-collect the sending port with its message, and the task would never run.
 */
const pendingChannels = new Set<MessageChannel>();

/** Runs `callback` in a later task. Unlike a timer, a message is not throttled in hidden pages. */
export function nextTask(callback: () => void): void {
  // Some edge runtimes have no MessageChannel, and workerd's delivers in a microtask.
  const isWorkerd = 'WebSocketPair' in globalThis;
  if (isWorkerd || typeof MessageChannel === 'undefined') {
    setTimeout(callback);
    return;
  }

  const channel = new MessageChannel();
  pendingChannels.add(channel);
  channel.port1.onmessage = () => {
    pendingChannels.delete(channel);
    channel.port1.close();
    callback();
  };
  channel.port2.postMessage(null);
}
