// Requests between the instances of a room server. Even commands are sent as HTTP upgrades, because
// `attach()` listens only for upgrades, and leaves ordinary requests to the application.
import http, { type IncomingMessage, type OutgoingHttpHeaders, type Server } from 'node:http';
import https from 'node:https';
import { isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type Duplex, pipeline } from 'node:stream';
import type { Instance } from './storage.ts';

/**
 * Carries the receiving instance's id. That id is published only in the database, so knowing it
 * proves that the sender is another instance (D43).
 */
export const INSTANCE_HEADER = 'doyen-instance';
/** The request's {@link Purpose}, as URL-encoded JSON. */
export const PURPOSE_HEADER = 'doyen-purpose';

/** What one instance asks of another, about the room in the request's path. */
export type Purpose =
  { readonly type: 'visit'; readonly host: string; readonly address: string } | Command;

export type Command =
  { readonly type: 'remove'; readonly user: string | undefined } | { readonly type: 'vacate' };

/**
 * Passes a visitor's bytes to and from the room's owner, which authorizes the visitor like any
 * other.
 */
export async function forward(
  { url = '', headers: given }: IncomingMessage,
  socket: Duplex,
  owner: Instance,
  purpose: Purpose,
): Promise<void> {
  // Three headers are left out. `Host` travels in the purpose, `Trailer` makes Node throw for a
  // request without a body, and a visitor's own purpose header could forge a command.
  const { host, trailer, [PURPOSE_HEADER]: forged, ...headers } = given;
  const { response, upgraded } = await send(owner, url, headers, purpose, FORWARD_MS);
  if (!upgraded) {
    respond(socket, response.statusCode ?? 503);
    return;
  }

  const lines = Object.entries(response.headers).map(([name, value]) => `${name}: ${value}\r\n`);
  socket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`);
  // Either side's error destroys both, and the page connects again.
  pipeline(socket, upgraded, socket, () => undefined);
}

/** Resolves once an instance has executed a command. */
export async function command(instance: Instance, room: string, purpose: Command): Promise<void> {
  // Only the room's id is known here, and `private:<id>` addresses any room, even a public one. The
  // base path comes from the receiver's URL, because its `path` option may differ from this one's.
  const path = `${instance.url.replace(ORIGIN, '')}/private:${room}`;
  const headers = { connection: 'upgrade', upgrade: 'websocket' };
  const { response, upgraded } = await send(instance, path, headers, purpose, COMMAND_MS);
  upgraded?.destroy();
  if (response.statusCode === 204) return;
  throw new Error(`The instance at ${instance.url} is closing or busy (${response.statusCode}).`);
}

/** Whether `forward()` has failed because the owner did not answer in time. */
export function isUnanswered(error: unknown): boolean {
  return Object(error).cause instanceof NoAnswerError;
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

/**
 * Returns this machine's first external IPv4 address. It skips link-local addresses (169.254.x.x),
 * which some containers have, because other machines cannot reach those.
 */
function ownAddress(): string {
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  const found = addresses.find(
    ({ family, internal, address }) => family === 'IPv4' && !internal && !/^169\.254/.test(address),
  );
  return found?.address ?? '127.0.0.1';
}

class NoAnswerError extends Error {}

interface Answer {
  readonly response: IncomingMessage;
  readonly upgraded?: Duplex;
}

/**
 * Sends a request to another instance. It resolves for the responses that an instance gives: an
 * upgrade, 204 (command executed), 400 (invalid handshake) and 503 (busy or closing). Any other
 * status means that the URL leads to the wrong server, so it rejects.
 */
function send(
  { id, url }: Instance,
  path: string,
  given: OutgoingHttpHeaders,
  purpose: Purpose,
  timeoutMs: number,
): Promise<Answer> {
  const encoded = encodeURIComponent(JSON.stringify(purpose));
  // Node ignores the headers beyond its limit. If these two came last, a visitor could get them
  // dropped by sending many headers of its own.
  const headers = { [INSTANCE_HEADER]: id, [PURPOSE_HEADER]: encoded, ...given };

  return new Promise<Answer>((resolve, reject) => {
    const request = (url.startsWith('https:') ? https : http).request(url, {
      path,
      headers,
      agent: false,
    });

    // The kernel accepts connections even for a frozen process, so only a timeout detects one.
    const timer = setTimeout(
      () => request.destroy(new NoAnswerError('it did not answer')),
      timeoutMs,
    );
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
/** Longer than `FORWARD_MS`, because an instance waits for the database when it vacates a room. */
const COMMAND_MS = 4000;
