// A room server that tests can inspect and inject faults into, over IPC. It stores its rooms in
// `DATABASE_URL` or `DIRECTORY`.
import { existsSync } from 'node:fs';
import files from 'node:fs/promises';
import path from 'node:path';
import { createRoomServer } from '@doyen/room/node';
import { optionsOf, probes } from '../server/probes.js';

const { DATABASE_URL, DIRECTORY, INSTANCE_URL, PORT } = process.env;
// Most tests use a folder, and each starts this program at least once.
const pg = DATABASE_URL && (await import('pg'));
const pool = pg && new pg.Pool({ connectionString: DATABASE_URL, idleTimeoutMillis: 0 });

/** Awaited before each write. */
let beforeWrite = () => undefined;
let endOutage = () => undefined;
/** Makes this instance believe that it still has its lease and its rooms. */
let isFakingRenewals = false;
let lastRenewal;
const { open } = files;
files.open = async (file, flags) => {
  if (flags !== 'r') await beforeWrite();
  return open(file, flags);
};
const database = pool && {
  on: pool.on.bind(pool),
  off: pool.off.bind(pool),
  async query(config) {
    if (/(into|update) doyen.(entries|records)/.test(config.text)) await beforeWrite();
    if (!config.text.includes('into doyen.instances')) return pool.query(config);
    if (!isFakingRenewals) lastRenewal = await pool.query(config);
    return lastRenewal;
  },
};

async function filesOf(room) {
  const folder = path.join(DIRECTORY, room);
  return (await files.readdir(folder).catch(() => [])).map((name) => path.join(folder, name));
}

const storage = pool
  ? {
      async stored() {
        const text = 'select entry from doyen.entries union all select key from doyen.records';
        const { rows } = await pool.query(text);
        return JSON.stringify(rows.map((row) => (row.entry === '"deleted"' ? 'marker' : row)));
      },
      setEpoch: (_, text) =>
        pool.query('update doyen.records set record = $1', [Buffer.from(text)]),
    }
  : {
      async stored(room) {
        const read = (file) => files.readFile(file, 'utf8').catch(() => '');
        const contents = await Promise.all((await filesOf(room)).map(read));
        const hasMarker = existsSync(path.join(DIRECTORY, `${room}.deleted`));
        return JSON.stringify(hasMarker ? ['marker', ...contents] : contents);
      },
      setEpoch: (room, text) => files.writeFile(path.join(DIRECTORY, room, 'room'), text),
    };

let commands = {};
process.on('disconnect', () => process.exit());
process.on('message', async ([id, command, room, value]) => {
  const result = await (async () => commands[command](room, value))().catch(String);
  process.send([id, result ?? null]);
});

try {
  const rooms = createRoomServer({
    ...optionsOf(process.env),
    ...(pool ? { database, instanceUrl: INSTANCE_URL } : { directory: DIRECTORY }),
    address: ({ headers, socket }) => headers['cf-connecting-ip'] || socket.remoteAddress,
  });
  process.once('SIGTERM', () => rooms.close().then(() => process.exit()));
  commands = {
    ...probes,
    ...storage,
    stats: () => rooms.stats(),
    read: (room) => rooms.read(room),
    remove: (roomId, user) => rooms.removeMembers(user ? { roomId, user } : { roomId }),
    removeMatching: (_room, who) => rooms.removeMembers(who),
    delete: (room, other) => rooms.deleteRoom(other ?? room),
    deleteForRefill: (room) => rooms.deleteRoom(room, { refill: true }),
    async fakeRenewals() {
      while (!lastRenewal?.rows.length) await new Promise((resolve) => setTimeout(resolve, 50));
      isFakingRenewals = true;
    },
    setStorageDown(_, how) {
      endOutage();
      const ended = new Promise((resolve) => (endOutage = resolve));
      beforeWrite = () =>
        how === 'hanging' ? ended : how && Promise.reject(new Error('Disk error'));
    },
  };
  process.send([0, (await rooms.listen({ port: Number(PORT) })).port]);
} catch (error) {
  // Invalid options make a Durable Object answer with the error. Do the same here, so that one test
  // covers both platforms.
  commands = { stored: () => String(error) };
  process.send([0, Number(PORT)]);
}
