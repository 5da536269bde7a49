import type { TestContext } from 'vitest';
import { createRoomServer } from '../../../src/node/index.ts';
import { CINEMA } from '../../server/guide.ts';
import { createFolder } from '../../server/site.ts';

/** A script that declares the guide's `cinema`. `defineRoom()` would only return its argument. */
export const DECLARE_CINEMA = CINEMA.replace(/^import .*|export |defineRoom/gm, '');

/**
 * Serves the guide's cinema until the test ends. While the `gate` is closed, pages keep trying to
 * connect.
 */
export async function startCinema(context: TestContext) {
  const gate = { isOpen: true };
  const rooms = createRoomServer({
    ...new Function(`${DECLARE_CINEMA}; return cinema;`)(),
    directory: createFolder(context),
    authorize: () => gate.isOpen || Promise.reject(new Error('The login server is down')),
    onError: () => undefined,
  });
  context.onTestFinished(() => rooms.close());
  const { url } = await rooms.listen({ port: 0, host: '127.0.0.1' });
  return { rooms, url, gate };
}
