import type { UnshareReason } from './messages.ts';

/**
 * Says why a socket uses a plain WebSocket. The text never has its URL, which may contain a token.
 */
export function explainUnshared(reason: UnshareReason, cause?: unknown): void {
  const detail = cause instanceof Error ? ` ${cause.message}` : '';
  warnOnce(reason, `This page uses a WebSocket of its own, because ${REASONS[reason]}.${detail}`);
}

/** Logs each code only once, because providers reconnect forever and would flood the console. */
export function warnOnce(code: string, message: string): void {
  if (warned.has(code)) return;
  warned.add(code);
  warn(message);
}

export function warn(message: string): void {
  console.warn('%s', `[doyen] sharedSocket(): ${message}`);
}

const warned = new Set<string>();

const REASONS: Record<UnshareReason, string> = {
  'address-in-use':
    'another tab has the same Hocuspocus document open. To share it, pass sessionAwareness: true to HocuspocusProvider',
  'join-failed': 'it could not join the other tabs',
  'no-leader':
    'no leader has answered within 10 s. If you pass node, call sharedSocket() on every member',
  'node-ended': 'its node has left or failed',
  'storage-cleared': "the site's data has been cleared. Reload the page to share again",
  'too-large': 'a message is larger than the 16 MiB that can be passed between pages',
  'too-many': 'it has more than 64 sockets for one URL',
  'unknown-url':
    'the leader has not opened the same URL with the same subprotocols. If you pass node, join a separate cluster for each document',
};
