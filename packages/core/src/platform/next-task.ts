import { isBrowser } from './runtime.ts';

/** Runs `callback` in a later task. Unlike a timer, a message is not throttled in hidden pages. */
export function nextTask(callback: () => void): void {
  // Some edge runtimes have no MessageChannel, and workerd's delivers in a microtask.
  const isWorkerd = 'WebSocketPair' in globalThis;
  if (isWorkerd || typeof MessageChannel === 'undefined') {
    setTimeout(callback);
    return;
  }

  const channel = new MessageChannel();
  postTask(channel, () => {
    channel.port1.close();
    callback();
  });
}

/**
 * Sends a message over `channel`, and calls `callback` once it has arrived or is lost (B12).
 *
 * WebKit silences every port when its network process ends, as iOS makes it do in the background.
 * Chromium garbage-collects the sending port of a page in the back/forward cache. Whatever waited
 * for the task, such as a room's loop, would then never run again.
 *
 * @internal A Worker's types have no `MessageChannel`.
 */
export function postTask(channel: MessageChannel, callback: (isLost: boolean) => void): void {
  const run = (isLost: boolean): void => {
    clearTimeout(timer);
    channel.port1.onmessage = null;
    callback(isLost);
  };

  // Only browsers lose messages. Elsewhere, the timer would show in an application's unit tests.
  const timer = isBrowser() ? setTimeout(() => run(true), LOST_MS) : undefined;
  channel.port1.onmessage = () => run(false);
  channel.port2.postMessage(null);
}

/** A message takes about a millisecond. If every one is lost, a call takes several of these. */
const LOST_MS = 500;
