// Rooms on Node, in a folder and in PostgreSQL, beside a Hocuspocus server and a bare `ws` server
// that also commit to PostgreSQL before they answer, and a Hocuspocus server that stores nothing.
// Each server is a process of its own, and all clients share this one. The rivals insert one row
// per action, and never load or compact those rows.
//
// A pause is the longest time in which one of three clients had no call confirmed. They connect
// through a round-robin balancer. Without a health check, it sends every other attempt to a frozen
// process, where each waits 10 s for an answer.
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startPostgres } from '../test-support/brokers/postgres.mjs';
import { startBalancer } from '../test-support/network/balancer.mjs';
import { visitBare, visitDocument, visitRoom } from './node-room/clients.mjs';
import { startServer } from './node-room/process.mjs';
import { row, spread, table } from './statistics.mjs';
import { until } from './until.mjs';

const FULL = { samples: 3, actions: 200, busyMs: 2000, pauses: 3 };
const SMOKE = { samples: 1, actions: 2, busyMs: 100, pauses: 1 };

/** The latency, throughput and pauses of `createRoomServer()`. */
export async function run({ isSmoke, isSmall }) {
  const plan = isSmoke ? SMOKE : { ...FULL, ...(isSmall && { pauses: 1 }) };
  const postgres = await startPostgres();
  const DIRECTORY = mkdtempSync(path.join(os.tmpdir(), 'doyen-node-room-'));
  try {
    const DATABASE_URL = await postgres.createDatabase();
    table(['', 'ms per action', 'actions a second in ten rooms'], []);
    for (const [name, env, visit] of [
      ['a folder', { DIRECTORY }, visitRoom],
      ['PostgreSQL', { DATABASE_URL }, visitRoom],
      [
        'Hocuspocus, committing to PostgreSQL',
        { CONTENDER: 'committing-hocuspocus', DATABASE_URL },
        visitDocument,
      ],
      ['bare `ws` and PostgreSQL', { CONTENDER: 'bare', DATABASE_URL }, visitBare],
      ['Hocuspocus, saving nothing', { CONTENDER: 'hocuspocus' }, visitDocument],
    ])
      row([name, ...(await measureActions(env, visit, plan))]);
    console.log();
    table(['Two instances on PostgreSQL', 'longest pause, in s'], []);
    for (const [name, fault] of Object.entries(FAULTS).slice(0, isSmoke ? 1 : undefined)) {
      const pauses = [];
      while (pauses.length < plan.pauses)
        pauses.push(await measurePause(fault, postgres, { DATABASE_URL }));
      row([name, spread(pauses, 1)]);
    }
  } finally {
    await postgres.close();
    rmSync(DIRECTORY, { recursive: true, force: true });
  }
}

async function measureActions(env, visit, plan) {
  const server = await startServer(env);
  const clients = [];
  async function openRoom(size) {
    const name = randomUUID();
    const enter = (_, index) => visit(server.port, name, `user${index}`);
    const members = await Promise.all(Array.from({ length: size }, enter));
    clients.push(...members);
    await members[0].act();
    return members[0];
  }
  try {
    const busy = [];
    while (busy.length < 10) busy.push(await openRoom(3));
    const rates = [];
    while (rates.length < plan.samples) rates.push(await measureRate(busy, plan.busyMs));
    const times = [];
    while (times.length < plan.actions) {
      const startedAt = performance.now();
      await busy[0].act();
      times.push(performance.now() - startedAt);
    }

    // Hocuspocus would silently ignore a hook that it does not know, and then save nothing.
    const isCommitting = env.CONTENDER === 'committing-hocuspocus';
    if (isCommitting && (await server.ask('commits')) < plan.actions) {
      throw new Error('Hocuspocus acknowledged updates without committing them.');
    }
    return [spread(times, 2), spread(rates)];
  } finally {
    await Promise.all(clients.map((client) => client.leave()));
    await server.end();
  }
}

/** Each client makes one call at a time. */
async function measureRate(clients, durationMs) {
  const startedAt = performance.now();
  let count = 0;
  const keepActing = async ({ act }) => {
    for (; performance.now() < startedAt + durationMs; count += 1) await act();
  };
  await Promise.all(clients.map(keepActing));
  return (1000 * count) / (performance.now() - startedAt);
}

/**
 * Unless a fault says so, the balancer has no health checks, and keeps sending sockets to the
 * former owner.
 */
const FAULTS = {
  'the owner is replaced in a deploy': ({ owner, unlist }) => unlist() && owner.end('SIGTERM'),
  'the owner is killed': ({ owner }) => owner.end(),
  'the owner freezes': ({ owner }) => owner.signal('SIGSTOP'),
  async 'the owner freezes, and a health check drops it after 2 s'({ owner, unlist }) {
    owner.signal('SIGSTOP');
    await sleep(2000);
    unlist();
  },
  async 'the database is down for 2 s'({ postgres }) {
    await postgres.crash();
    await sleep(2000);
    await postgres.start();
  },
};

/** Returns the longest time in which one of three clients had no call confirmed. */
async function measurePause(fault, postgres, env) {
  const [owner, other, balancer] = await Promise.all([
    startServer(env),
    startServer(env),
    startBalancer(),
  ]);
  const name = randomUUID();
  balancer.backends.push(owner.port);
  const clients = [await visitRoom(balancer.port, name, 'first')];
  balancer.backends.push(other.port);
  for (const user of ['second', 'third']) clients.push(await visitRoom(balancer.port, name, user));
  const confirmedAt = clients.map(() => performance.now());
  let longestMs = 0;
  let isRunning = true;
  const loops = clients.map(async ({ act }, index) => {
    for (; isRunning; await sleep(20)) {
      // A `final` call rejects once its device carries on alone.
      if (!(await act().catch(() => false))) continue;
      longestMs = Math.max(longestMs, performance.now() - confirmedAt[index]);
      confirmedAt[index] = performance.now();
    }
  });
  try {
    await sleep(1000);
    await fault({ owner, postgres, unlist: () => balancer.backends.shift() });
    const endedAt = performance.now() + 500;
    await until(() => confirmedAt.every((at) => at > endedAt), 'calls to be confirmed again');
    return longestMs / 1000;
  } finally {
    isRunning = false;
    await Promise.all([...clients.map((client) => client.leave()), ...loops]);
    await Promise.all([owner.end(), other.end()]);
    balancer.close();
  }
}
