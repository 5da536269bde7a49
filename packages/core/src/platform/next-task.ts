/** Runs `callback` in a later task. Unlike a timer, a message is not throttled in hidden pages. */
export function nextTask(callback: () => void): void {
  // Some edge runtimes have no MessageChannel, and workerd's delivers in a microtask.
  const isWorkerd = 'WebSocketPair' in globalThis;
  if (isWorkerd || typeof MessageChannel === 'undefined') {
    setTimeout(callback);
    return;
  }

  const { port1, port2 } = new MessageChannel();
  port1.onmessage = () => {
    port1.close();
    callback();
  };
  port2.postMessage(null);
}
