// This is the server process. A token is a user's name.
import { createRoomServer } from '@doyen/room/node';
import pg from 'pg';
import { BOARD } from './board.mjs';

const rooms = createRoomServer({
  ...BOARD,
  database: new pg.Pool({ connectionString: process.env.DATABASE_URL }),
  authorize: ({ token }) => ({ user: token }),
  // The loads cause errors on purpose.
  onError: () => undefined,
});

process.once('SIGTERM', () => rooms.close().then(() => process.exit()));
process.on('disconnect', () => process.exit());
process.send(await rooms.listen());
