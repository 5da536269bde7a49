// Errors for common mistakes in a deployment. A page sees only that its socket has failed, so the
// server's log has to explain the cause.
import type { IncomingMessage } from 'node:http';
import { formatValue } from '@doyen/core/internal';
import type { ServerErrorCode } from '../server/types.ts';

export const REFUSED_REQUEST: ServerErrorCode = 'refused-request';

export function wrongPathError(request: IncomingMessage, path: string): Error {
  const message = `Refused a socket for ${pathOf(request)}, because rooms are at ${path}/<name>. Check the pages' server URL and the path option. A proxy must pass the path on unchanged (in nginx, proxy_pass must have no path, not even a slash).`;
  return Object.assign(new Error(message), { code: REFUSED_REQUEST });
}

export function noUpgradeError(request: IncomingMessage): Error {
  const message = `A page's request for ${pathOf(request)} has arrived as plain HTTP. Make your proxy use HTTP/1.1, and pass on the Upgrade and Connection headers.`;
  return Object.assign(new Error(message), { code: REFUSED_REQUEST });
}

export function floodError(address: string): Error {
  const message = `Closed a socket from ${formatValue(address)}, which sent a flood of pings, pongs or empty frames. If that continues, block the address at your proxy.`;
  return Object.assign(new Error(message), { code: REFUSED_REQUEST });
}

export function takenSocketError(path: string): Error {
  return new Error(
    `Another upgrade listener has answered or closed a room's socket. If your framework (such as Next.js) has a route under ${path}, or another createRoomServer() serves it, set the path option to one that nothing else uses. If you have a WebSocketServer of your own, create it with noServer: true, and leave other paths alone.`,
  );
}

/** Leaves out the query, which may contain credentials. */
const pathOf = ({ url = '' }: IncomingMessage): string => formatValue(url.split('?')[0]);
