// Measures how long a load on `createRoomServer()` delays another room in the same process.
// The server, the load and the bystander each have a process of their own.
//
// DOYEN_ROWS is a regular expression that selects lines by name.
import { setTimeout as sleep } from 'node:timers/promises';
import { startPostgres } from '../test-support/brokers/postgres.mjs';
import { startProcess } from './node-room/process.mjs';
import { delayDatabase } from './stalls/distant-database.mjs';
import { LOADS } from './stalls/loads.mjs';
import { row, table } from './statistics.mjs';

/** A measurement ends as soon as the bystander has waited this long for one call. */
const MAX_WAIT_MS = 10_000;
/** This limits each of a line's steps: saving its rooms, connecting, and running. */
const MAX_STEP_MS = 60_000;
const POLL_MS = 100;

/** Prints the bystander's longest waits. */
export async function run({ isSmoke }) {
  const { DOYEN_ROWS = '' } = process.env;
  const selection = new RegExp(DOYEN_ROWS, 'i');
  const postgres = await startPostgres();

  try {
    table(['load', "another room's longest wait, s"], []);
    for (const line of LOADS) {
      const size = isSmoke ? line.smoke : line.full;
      if (!size || !selection.test(line.name)) continue;

      const DATABASE_URL = await postgres.createDatabase();
      const env = { DATABASE_URL, LINE: line.name, SIZE: JSON.stringify(size) };
      row([line.name, await runLine(line, env).catch(reportFailure)]);
    }
  } finally {
    await postgres.close();
  }
}

/** Fails the benchmark, but lets the remaining lines run. */
function reportFailure(error) {
  console.error(error);
  process.exitCode = 1;
  return 'failed';
}

/** Runs one line in fresh processes, and returns the text of its cell. */
async function runLine(line, env) {
  const children = [];
  const proxy = line.databaseMs && (await delayDatabase(env.DATABASE_URL, line.databaseMs));
  async function start(role, server) {
    const script = new URL(`stalls/${role}.mjs`, import.meta.url);
    const DATABASE_URL = proxy?.url ?? env.DATABASE_URL;
    const started = startProcess(script, { ...env, DATABASE_URL, PORT: server?.port });
    const child = await inTime(started, `Starting the ${role}`);
    children.push(child);
    return child;
  }
  try {
    if (line.save) {
      const formerServer = await start('server');
      const author = await start('load', formerServer);
      await inTime(author.ask('save'), 'Saving the rooms');
      await inTime(Promise.all([author.end(), formerServer.end('SIGTERM')]), 'Closing the server');
    }
    const server = await start('server');
    const load = await start('load', server);
    await inTime(load.ask('prepare'), 'Preparing the load');
    const result = measureWait(load, () => start('bystander', server));
    return await Promise.race([result, server.exited.then(() => 'crashed')]);
  } finally {
    await Promise.all(children.map((child) => child.end()));
    proxy?.close();
  }
}

async function measureWait(load, startBystander) {
  const bystander = await startBystander();
  let endedAt = Infinity;
  async function runLoad() {
    const isFinished = await Promise.race([load.ask('run').then(() => true), afterLimit(false)]);
    endedAt = Date.now();
    return isFinished;
  }
  // The server may still be busy when the load ends, so a later call has to be confirmed too.
  async function watch() {
    for (; ; await sleep(POLL_MS)) {
      const { longestMs, lastCalledAt } = await bystander.ask('report');
      if (longestMs > MAX_WAIT_MS || lastCalledAt > endedAt) return longestMs;
    }
  }
  const running = runLoad();
  const watching = watch();
  // This rejects if the load fails, but does not wait for a load that a stalled server holds up.
  const longestMs = await Promise.race([watching, running.then(() => watching)]);
  if (longestMs > MAX_WAIT_MS) return `over ${MAX_WAIT_MS / 1000}`;
  const seconds = (longestMs / 1000).toFixed(2);
  return (await running) ? seconds : `${seconds} (load unfinished after ${MAX_STEP_MS / 1000} s)`;
}

function inTime(promise, step) {
  const timeout = afterLimit().then(() => {
    throw new Error(`${step} timed out after ${MAX_STEP_MS / 1000} s.`);
  });
  return Promise.race([promise, timeout]);
}

const afterLimit = (value) => sleep(MAX_STEP_MS, value, { ref: false });
