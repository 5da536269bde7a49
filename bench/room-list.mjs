// Lists 10,000 saved rooms, which are copies of one with 30 calls, while a page in this process
// keeps calling another room of the same server.
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { roomIdOf } from '@doyen/room/node';
import pg from 'pg';
import { startPostgres } from '../test-support/brokers/postgres.mjs';
import { visitRoom } from './node-room/clients.mjs';
import { startServer } from './node-room/process.mjs';
import { row, spread, table } from './statistics.mjs';

const MODEL = 'model';

/** The time and memory that `list()` takes, and how much it delays calls. */
export async function run({ isSmoke }) {
  const ids = Array.from({ length: isSmoke ? 10 : 10_000 }, (_, at) => roomIdOf(`${at}`));
  const postgres = await startPostgres();
  const DIRECTORY = mkdtempSync(path.join(os.tmpdir(), 'doyen-room-list-'));
  try {
    const DATABASE_URL = await postgres.createDatabase();
    const calls = ['ms per call meanwhile', 'ms per call afterward'];
    table(['', 'rooms', 's to list', ...calls, 'kB of heap growth'], []);
    row(['a folder', ...(await measure({ DIRECTORY }, () => copyFolders(DIRECTORY, ids)))]);
    row(['PostgreSQL', ...(await measure({ DATABASE_URL }, () => copyRows(DATABASE_URL, ids)))]);
  } finally {
    await postgres.close();
    rmSync(DIRECTORY, { recursive: true, force: true });
  }
}

function copyFolders(directory, ids) {
  const model = path.join(directory, roomIdOf(MODEL));
  for (const id of ids) cpSync(model, path.join(directory, id), { recursive: true });
}

async function copyRows(url, ids) {
  const pool = new pg.Pool({ connectionString: url });
  const statement = `insert into doyen.entries
    select id, key, position, journal, entry from doyen.entries, unnest($1::text[]) id`;
  await pool.query(statement, [ids]).finally(() => pool.end());
}

async function measure(env, copyModel) {
  const start = () => startServer(env);
  const first = await start();
  const author = await visitRoom(first.port, MODEL, 'author');
  for (let count = 0; count < 30; count += 1) await author.act();
  await author.leave();
  await first.end('SIGTERM');
  await copyModel();

  const server = await start();
  const page = await visitRoom(server.port, 'open', 'bystander');
  try {
    await page.act();
    const listing = server.ask('list');
    const meanwhile = await timeCalls(page, listing);
    const { count, ms } = await listing;
    const afterward = await timeCalls(page, sleep(ms));
    // This is a pass of its own, because collecting garbage would delay the calls.
    const growthBytes = await server.ask('list-memory');
    const times = [spread([ms / 1000], 1), spread(meanwhile), spread(afterward)];
    return [spread([count]), ...times, spread([growthBytes / 1000])];
  } finally {
    await page.leave();
    await server.end();
  }
}

/** Returns the duration of each call that the page makes until `until` has settled. */
async function timeCalls(page, until) {
  let isDone = false;
  void Promise.allSettled([until]).then(() => {
    isDone = true;
  });
  const times = [];
  while (!isDone) {
    const startedAt = performance.now();
    await page.act();
    times.push(performance.now() - startedAt);
  }
  return times;
}
