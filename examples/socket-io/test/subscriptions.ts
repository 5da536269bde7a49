import type { Server } from 'socket.io';

/** For each connection, the topics that it has joined. */
export function subscriptionsOf(io: Server): string[][] {
  return [...io.sockets.sockets.values()].map(({ rooms }) =>
    [...rooms].flatMap((room) => /^topic:(.*)/.exec(room)?.[1] ?? []).sort(),
  );
}
