/**
 * Checks for a same-origin request. Clients other than browsers send no `Origin` and are allowed.
 * @param {import('node:http').IncomingMessage} request
 */
export function isOfThisSite({ headers: { origin, host } }) {
  if (origin === undefined) return true;
  return URL.canParse(origin) && new URL(origin).host === host?.toLowerCase();
}

/**
 * @param {import('node:stream').Duplex} socket
 * @param {string} status
 */
export function refuse(socket, status) {
  socket.end(`HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
}
