import { unref } from '@doyen/core/internal';
import type { Target } from './connection.ts';
import type { Frame } from './messages.ts';
import { isAnswer, readHead } from './protocols/protocol.ts';

/**
 * Sends frames over a short-lived socket of their own, in one attempt. Yjs ignores the edits that
 * the server already has.
 *
 * @param frames - The last is a sync request, whose answer shows that the server has read them.
 * @param isOutdated - Whether the socket could carry the cookie of the next user.
 */
export function resend(
  { protocol, url, subprotocols }: Target,
  login: Frame | undefined,
  frames: Frame[],
  isOutdated: () => boolean,
): Promise<void> {
  if (isOutdated()) throw new Error(OUTDATED);

  const socket = new WebSocket(url, [...subprotocols]);
  socket.binaryType = 'arraybuffer';
  const send = (frame: Frame): void => socket.send(frame as Uint8Array<ArrayBuffer>);
  const timer = setTimeout(() => socket.close(), RESEND_MS);
  // The timer keeps a process running for the attempt. The socket could do so forever (W8l).
  unref(socket);

  return new Promise((resolve, reject) => {
    socket.onopen = () => {
      // The browser may have read the cookie at any time since the first check.
      if (isOutdated()) {
        reject(new Error(OUTDATED));
        socket.close();
        return;
      }

      if (login) send(login);
      frames.forEach(send);
    };
    socket.onmessage = ({ data }) => {
      // A server that checks the login first may have dropped whatever came before it spoke.
      frames.splice(0).forEach(send);

      const head = readHead(protocol, typeof data === 'string' ? data : new Uint8Array(data));
      if (isAnswer(head)) resolve();
      if (isAnswer(head) || (head && protocol.isRefusal?.(head))) socket.close();
    };
    socket.onclose = () => {
      clearTimeout(timer);
      reject(new Error('the server has not accepted them'));
    };
  });
}

const OUTDATED = 'another user has logged in';
const RESEND_MS = 10_000;
