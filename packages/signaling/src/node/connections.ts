import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { addressKey } from '@doyen/core/internal/network';
import type { SignalingLimits } from '../hub/limits.ts';
import { type Closing, closing, type Reason } from '../protocol/closing.ts';

// Bounds the closing handshake, so that half-closed sockets cannot pile up.
export const CLOSE_TIMEOUT_MS = 2_000;
// How often the HTTP server checks for timed-out requests.
const LATE_REQUESTS_MS = 1_000;
// Leaves headroom, so that a client at its socket limit can still connect and get a close code.
const CONNECTIONS_PER_SOCKET = 2;

/** Called when a client is rejected before the WebSocket upgrade. */
export type OnRefusal = (reason: 'late request' | 'too many connections') => void;

/** Creates an HTTP server whose connections cannot be exhausted by slow clients (Slowloris). */
export function boundedServer(
  limits: SignalingLimits,
  listener: RequestListener,
  onRefusal: OnRefusal = () => undefined,
): Server {
  const options = {
    headersTimeout: limits.helloTimeoutMs,
    requestTimeout: limits.helloTimeoutMs,
    connectionsCheckingInterval: LATE_REQUESTS_MS,
  };
  const server = createServer(options, listener);
  server.timeout = limits.idleTimeoutMs;
  server.maxConnections = CONNECTIONS_PER_SOCKET * (limits.maxSockets + limits.maxPendingHello);

  server.on('drop', () => onRefusal('too many connections'));
  server.on('clientError', ({ code = '' }: NodeJS.ErrnoException, socket) => {
    if (code === LATE) onRefusal('late request');
    // These match Node's default responses.
    reject(socket, STATUS_OF_ERRORS.get(code) ?? '400 Bad Request');
  });
  return server;
}

const LATE = 'ERR_HTTP_REQUEST_TIMEOUT';
const STATUS_OF_ERRORS: ReadonlyMap<string, string> = new Map([
  [LATE, '408 Request Timeout'],
  ['HPE_HEADER_OVERFLOW', '431 Request Header Fields Too Large'],
]);

/** Limits each address to twice `maxSocketsPerIp` TCP connections. */
export function boundAddresses(
  server: Server,
  { maxSocketsPerIp }: SignalingLimits,
  onRefusal: OnRefusal,
): void {
  const counts = new Map<string, number>();
  server.on('connection', (socket: Socket) => {
    const address = addressKey(socket.remoteAddress ?? '');
    const count = counts.get(address) ?? 0;
    if (count >= CONNECTIONS_PER_SOCKET * maxSocketsPerIp) {
      onRefusal('too many connections');
      socket.destroy();
      return;
    }

    counts.set(address, count + 1);
    socket.once('close', () => {
      const left = (counts.get(address) ?? 1) - 1;
      if (left > 0) counts.set(address, left);
      else counts.delete(address);
    });
  });
}

const REASONS_OF_FRAMES: ReadonlyMap<unknown, Reason> = new Map([
  ['WS_ERR_INVALID_UTF8', 'broken text'],
  ['WS_ERR_TOO_MANY_BUFFERED_PARTS', 'too many fragments'],
  ['WS_ERR_UNSUPPORTED_DATA_PAYLOAD_LENGTH', 'message too large'],
  ['WS_ERR_UNSUPPORTED_MESSAGE_LENGTH', 'message too large'],
]);

/** Maps a `ws` frame error to a close code and reason. */
export const frameRefusal = ({ code }: NodeJS.ErrnoException): Closing =>
  closing(REASONS_OF_FRAMES.get(code) ?? 'broken frame');

/** Resolves with the port once the server is listening. Later errors go to `onError`. */
export async function startListening(
  server: Server,
  { port, host }: { port: number; host: string },
  onError: (error: Error) => void,
): Promise<number> {
  server.listen(port, host);
  await once(server, 'listening');
  // Running out of file descriptors must not crash the process.
  server.on('error', onError);
  return (server.address() as AddressInfo).port;
}

/** Sends an HTTP error and closes the connection without waiting for the client. */
export function reject(socket: Duplex, status: string): void {
  const destroy = (): void => void socket.destroy();
  if (!socket.writable) {
    destroy();
    return;
  }
  socket.end(`HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`, destroy);
  // `end()` never calls back if the client stops reading.
  setTimeout(destroy, CLOSE_TIMEOUT_MS).unref();
}
