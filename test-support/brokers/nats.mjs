import { ServerProgram } from './server-program.mjs';

export const nats = new ServerProgram({
  name: 'nats-server',
  variable: 'DOYEN_NATS',
  places: () => ['nats-server', '/usr/sbin/nats-server'],
  ready: /Listening for client connections on/,
});

/** Starts a NATS server on loopback. Port -1 picks a free one. */
export async function startNats(port = -1) {
  const { line, kill } = await nats.start(['--addr', '127.0.0.1', '--port', String(port)]);
  return { port: Number(line.split(':').at(-1)), kill };
}
