import { closing } from '../protocol/closing.ts';
import type { Effect, Hub } from './hub.ts';

/** The part of a WebSocket that a host sends over. */
interface Sink {
  readonly readyState: number;
  /** Durable Objects do not have it. */
  readonly bufferedAmount?: number;
  send(text: string): void;
}

/** A text that the hub has its host send to a client. */
export type SendEffect<C> = Extract<Effect<C>, { type: 'send' }>;

const OPEN = 1;

/**
 * The host sends a text of the hub. When the client reads too slowly, the host tells the hub, and this gives the
 * effects of that. Signals may fill only half of the bytes that may wait, so that no member can have the socket of
 * another one closed by its signals.
 */
export function deliver<C>(
  hub: Pick<Hub<C>, 'refuse' | 'unsent'>,
  sink: Sink,
  { socket, text, signal }: SendEffect<C>,
  { maxBufferedBytes, now }: { readonly maxBufferedBytes: number; readonly now: number },
): Effect<C>[] {
  if (sink.readyState !== OPEN) return [];
  const waiting = (): number => sink.bufferedAmount ?? 0;
  if (signal !== undefined && waiting() > maxBufferedBytes / 2) return hub.unsent(socket, signal);
  // When a write fails the socket closes, and its `close` event tells the hub.
  sink.send(text);
  if (signal !== undefined || waiting() <= maxBufferedBytes) return [];
  return hub.refuse(socket, { ...closing('slow reader'), now });
}
