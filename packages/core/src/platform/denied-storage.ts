/** Whether the browser forbids this page to use storage, as opposed to storage having failed. */
export function isStorageDenied(error: unknown): boolean {
  const { name, message } = Object(error);
  // With cookies blocked, Chromium reports an `UnknownError`, as it does for an outage.
  return name === 'SecurityError' || /denied permission/.test(message);
}

/** The part of a BroadcastChannel that Doyen uses. */
export type PageChannel = Pick<BroadcastChannel, 'onmessage' | 'postMessage' | 'close'>;

/**
 * Opens a BroadcastChannel. Firefox throws in a frame that is denied storage, so that frame gets a
 * channel that reaches nobody, and leads alone (B9c).
 */
export function openChannel(name: string, Channel = BroadcastChannel): PageChannel {
  try {
    return new Channel(name);
  } catch (error) {
    if (!isStorageDenied(error)) throw error;
    return { onmessage: null, postMessage: () => undefined, close: () => undefined };
  }
}
