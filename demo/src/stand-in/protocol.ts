// How pages, frames and member workers reach the worker that stands in for the demo's server.
//
// They use BroadcastChannels, because a member worker cannot connect to a SharedWorker itself.
// A channel does not report that its other end has died, so each end holds a Web Lock that is named
// after its ID, and the other end waits for that lock.
import type { Frame, Reply } from '../../backend/backend.d.ts';

/** The channel on which clients and the server find each other. */
export const DISCOVERY_CHANNEL = 'doyen-demo/discovery';

export type DiscoveryMessage =
  /** A client asks for a link. */
  | { readonly type: 'hello'; readonly clientId: string }
  /** The server has opened the link, which is a channel named `clientId`. */
  | { readonly type: 'welcome'; readonly clientId: string; readonly serverId: string }
  /** A server has started, and has missed any earlier `hello`. */
  | { readonly type: 'listening' };

/** Either end may send these for an open socket. */
type SocketMessage =
  | { readonly type: 'frame'; readonly frame: Frame }
  | { readonly type: 'close'; readonly code: number; readonly reason?: string | undefined };

export type ClientMessage =
  | { readonly type: 'request'; readonly method: string; readonly url: string }
  | { readonly type: 'connect'; readonly url: string }
  | SocketMessage;

export type ServerMessage =
  { readonly type: 'response'; readonly reply: Reply } | { readonly type: 'open' } | SocketMessage;

/** A link carries many streams. Each is one socket, or one request with its response. */
export interface Envelope<Message> {
  readonly streamId: number;
  readonly message: Message;
}

/** The close code of a connection that ended without a closing handshake (RFC 6455, 7.4.1). */
export const ABNORMAL_CLOSURE = 1006;

/** Waits for a lock, and returns a function that releases it. */
export function holdLock(name: string): Promise<() => void> {
  return new Promise((onGranted, onError) => {
    const hold = () => new Promise<void>((release) => onGranted(release));
    navigator.locks.request(name, hold).catch(onError);
  });
}

/** Resolves once nobody holds this lock. */
export async function lockReleased(name: string): Promise<void> {
  await navigator.locks.request(name, { mode: 'shared' }, () => undefined);
}
