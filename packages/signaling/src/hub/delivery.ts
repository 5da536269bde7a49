import { closing } from '../protocol/closing.ts';
import type { Effect, Hub } from './hub.ts';

/** The sending side of a WebSocket. */
interface Sink {
  readonly readyState: number;
  /** May be missing on Durable Objects. */
  readonly bufferedAmount?: number;
  send(text: string): void;
}

export type SendEffect<C> = Extract<Effect<C>, { type: 'send' }>;

const OPEN = 1;

/**
 * Executes a `send` effect, reports backpressure to the hub, and returns any resulting effects.
 * Signals may fill only half of the send buffer, so one member cannot get another disconnected by
 * flooding it.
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

  // A failed write closes the socket, which reaches the hub as a `close` event.
  sink.send(text);
  if (signal !== undefined || waiting() <= maxBufferedBytes) return [];
  return hub.refuse(socket, { ...closing('slow reader'), now });
}
