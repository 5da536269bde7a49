// How instances reach each other. Every request is an upgrade, because `attach()` leaves all others to the application.
import http, { type IncomingMessage, type OutgoingHttpHeaders, type Server } from 'node:http';
import https from 'node:https';
import { isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type Duplex, pipeline } from 'node:stream';
import type { Instance } from './storage.ts';

/** The receiver's id, which proves that an instance has sent the request (D43). */
export const INSTANCE_HEADER = 'doyen-instance';
/** The request's {@link Purpose}, as URL-encoded JSON. */
export const PURPOSE_HEADER = 'doyen-purpose';

/** What one instance asks of another, about the room in the request's path. */
export type Purpose =
  | { readonly type: 'visit'; readonly host: string; readonly address: string }
  | Command;

export type Command =
  | { readonly type: 'remove'; readonly user: string | undefined }
  | { readonly type: 'vacate' };

/** Passes a visitor's bytes to and from the room's owner, which authorizes the visitor like any other. */
export async function forward(
  { url = '', headers: given }: IncomingMessage,
  socket: Duplex,
  owner: Instance,
  purpose: Purpose,
): Promise<void> {
  // Node throws for a `Trailer` header without a body, and the visitor must not choose the purpose.
  const { host, trailer, [PURPOSE_HEADER]: forged, ...headers } = given;
  const { response, upgraded } = await send(owner, url, headers, purpose, FORWARD_MS);
  if (!upgraded) return respond(socket, response.statusCode ?? 503);
  const lines = Object.entries(response.headers).map(([name, value]) => `${name}: ${value}\r\n`);
  socket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`);
  // Either side's error destroys both, and the page connects again.
  pipeline(socket, upgraded, socket, () => undefined);
}

/** Resolves once an instance has executed a command. */
export async function command(instance: Instance, room: string, purpose: Command): Promise<void> {
  // This form of a path can name any room by its id. The instance may serve another `path` than this one.
  const path = `${instance.url.replace(ORIGIN, '')}/private:${room}`;
  const headers = { connection: 'upgrade', upgrade: 'websocket' };
  const { response, upgraded } = await send(instance, path, headers, purpose, COMMAND_MS);
  upgraded?.destroy();
  if (response.statusCode === 204) return;
  throw new Error(`The instance at ${instance.url} is closing or busy (${response.statusCode}).`);
}

/** Answers an upgrade request without upgrading. */
export function respond(socket: Duplex, status: number): void {
  const head = `HTTP/1.1 ${status} ${http.STATUS_CODES[status]}\r\nConnection: close\r\nContent-Length: 0`;
  socket.end(`${head}\r\n\r\n`, () => socket.destroy());
}

/** Guesses where other instances can reach a server. */
export function guessUrl(server: Server): string | null {
  const bound = server.address();
  if (bound === null) return null;
  if (typeof bound === 'string') return `unix://${encodeURIComponent(bound)}`;
  const host = ['::', '0.0.0.0'].includes(bound.address) ? ownAddress() : bound.address;
  const scheme = server instanceof https.Server ? 'https' : 'http';
  return `${scheme}://${isIPv6(host) ? `[${host}]` : host}:${bound.port}`;
}

/** A link-local address leads only to a container's own host. */
function ownAddress(): string {
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  const found = addresses.find(
    ({ family, internal, address }) => family === 'IPv4' && !internal && !/^169\.254/.test(address),
  );
  return found?.address ?? '127.0.0.1';
}

interface Answer {
  readonly response: IncomingMessage;
  readonly upgraded?: Duplex;
}

/** Rejects unless the instance upgrades, has executed the command, refuses the handshake, or is busy or closing. */
function send(
  { id, url }: Instance,
  path: string,
  given: OutgoingHttpHeaders,
  purpose: Purpose,
  timeoutMs: number,
): Promise<Answer> {
  const encoded = encodeURIComponent(JSON.stringify(purpose));
  // These come first, because Node ignores the headers beyond its limit.
  const headers = { [INSTANCE_HEADER]: id, [PURPOSE_HEADER]: encoded, ...given };
  return new Promise<Answer>((resolve, reject) => {
    const request = (url.startsWith('https:') ? https : http).request(url, {
      path,
      headers,
      agent: false,
    });
    // The kernel of a frozen process still accepts connections.
    const timer = setTimeout(() => request.destroy(new Error('it did not answer')), timeoutMs);
    request.on('error', reject).on('close', () => clearTimeout(timer));
    request.on('upgrade', (response, upgraded, head) => {
      upgraded.setNoDelay();
      upgraded.unshift(head);
      resolve({ response, upgraded });
    });
    request.on('response', (response) => {
      // Discard the body, because an unread response keeps its connection open.
      response.resume();
      if ([204, 400, 503].includes(response.statusCode ?? 0)) resolve({ response });
      else reject(new Error(`another server has answered with ${response.statusCode}`));
    });
    request.end();
  }).catch((cause) => {
    const message = `Could not reach the instance at ${url} (${cause.message}). Unless it has just stopped, set its instanceUrl to an address at which the other instances can reach it.`;
    throw new Error(message, { cause });
  });
}

/** The start of a URL, up to its path. */
export const ORIGIN = /^\w+:\/\/[^/\s]+/;
const FORWARD_MS = 2000;
/** Vacating a room waits for the database. */
const COMMAND_MS = 4000;
