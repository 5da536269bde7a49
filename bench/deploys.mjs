// What a deploy of `createRoomServer()` costs its pages, on PostgreSQL and over real sockets. The
// restart is measured as in quiet.mjs. Here, rooms can also be used boards, and Hocuspocus saves
// its documents in PostgreSQL too.
import { setTimeout as sleep } from 'node:timers/promises';
import { startPostgres } from '../test-support/brokers/postgres.mjs';
import { close, measureRestart, open, RESTART_COLUMNS } from './quiet/restart.mjs';
import { SETTLE_MS } from './quiet/times.mjs';
import { row, table } from './statistics.mjs';

const CONTENDERS = { Doyen: 'doyen', Hocuspocus: 'stored-hocuspocus' };
const FULL = {
  settleMs: SETTLE_MS,
  sizes: [150, 300, 600, 1500],
  boardSizes: [75, 150],
  board: { CARDS: 2000, EDITS: 64 },
};
const SMALL = { sizes: [150, 300] };
const SMOKE = {
  settleMs: 0,
  sizes: [3],
  boardSizes: [3],
  board: { CARDS: 10, EDITS: 1 },
};

/** Prints how soon many quiet pages are back. */
export async function run({ isSmoke, isSmall }) {
  const plan = isSmoke ? SMOKE : { ...FULL, ...(isSmall && SMALL) };
  const postgres = await startPostgres();

  /** Returns each contender's name and environment, with an empty database. */
  async function createSites() {
    const sites = [];
    for (const [name, CONTENDER] of Object.entries(CONTENDERS)) {
      const DATABASE_URL = await postgres.createDatabase();
      sites.push({ name, env: { CONTENDER, DATABASE_URL } });
    }
    return sites;
  }

  async function printRestarts(title, sizes, content) {
    table([title, 'server', ...RESTART_COLUMNS], []);

    for (const size of sizes) {
      await compareRestarts(await createSites(), size, { ...plan, content });
    }
  }

  try {
    await printRestarts('pages in small rooms', plan.sizes, {});
    console.log();
    await printRestarts('pages on boards', plan.boardSizes, plan.board);
  } finally {
    await postgres.close();
  }
}

async function compareRestarts(sites, size, { settleMs, content }) {
  const setups = await Promise.all(
    sites.map(({ name, env }) => open(name, { ...env, ...content }, size)),
  );
  try {
    await sleep(settleMs);

    // Doyen goes first, so that the other server's idle pages can only count against it.
    for (const setup of setups) {
      row(await measureRestart(setup));
      await close(setup);
    }
  } finally {
    await Promise.all(setups.map(close));
  }
}
