import { once } from 'node:events';
import { connect } from 'node:net';

/** Tries to connect to a local port, and returns `connected` or the error code. */
export async function connection(port: number): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  try {
    await once(socket, 'connect');
    return 'connected';
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? 'unknown';
  } finally {
    socket.destroy();
  }
}
