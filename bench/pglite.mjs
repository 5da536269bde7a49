// Both contenders use their default options, so `relaxedDurability` is off, and a visible follower
// queries. Doyen sends a query as one call, whereas `PGliteWorker` sends each lock and protocol
// message separately, and saves to IndexedDB several times per query. After a close or a crash,
// both spend most of the time starting Postgres. The follower retries a rejected query, and with
// `PGliteWorker` also when the leader changes.
import { setTimeout } from 'node:timers/promises';
import { spread, table } from './statistics.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { versionOf } from './tabs/contenders.mjs';
import { figure } from './tabs/figure.mjs';
import { openSite } from './tabs/site.mjs';
import { until } from './until.mjs';

const CONTENDERS = {
  doyen: 'Doyen, `inWorker()`',
  pglite: `\`PGliteWorker\` ${versionOf('@electric-sql/pglite')}`,
};
/** An answer that takes longer is reported as "never". */
const LIMIT_MS = 10_000;
/** How long a page gets to start hanging before the follower's query. */
const HEAD_START_MS = 200;

/** Each prepares a fault, and returns a function that injects it. */
const FAULTS = {
  closes: (leader) => () => leader.close(),
  crashes: (leader) => leader.crashing(),
  hangs: async (leader) => {
    leader.hang(2 * LIMIT_MS);
    await setTimeout(HEAD_START_MS);
    return () => undefined;
  },
};
/** `queries` has the number of queries per run for each storage. The last one also fails over. */
const FULL = { runs: 3, tabs: 3, queries: { memory: 100, idb: 3 }, faults: Object.keys(FAULTS) };
const SMOKE = { runs: 1, tabs: 2, queries: { memory: 1 }, faults: ['closes'] };
const STORAGES = { memory: 'in memory', idb: 'on IndexedDB' };

/** Compares PGlite in `inWorker()` with PGlite's own multi-tab worker. */
export async function run({ isSmoke }) {
  const plan = isSmoke ? SMOKE : FULL;
  const browser = await launchBrowser();
  const site = await openSite();
  const databasesIn = (storage) =>
    Object.keys(CONTENDERS).map(
      (contender) => new Database({ browser, site, contender, storage, size: plan.tabs }),
    );
  try {
    const rates = {};
    let databases;
    for (const [storage, count] of Object.entries(plan.queries)) {
      await browser.closeTabs();
      databases = databasesIn(storage);
      rates[STORAGES[storage]] = await measureRates(databases, plan.runs, count);
    }
    console.log('Sequential queries per second from a follower.\n');
    printTable(Object.keys(rates), Object.values(rates), (values) => spread(values, 1));
    await printFailover(databases, plan);
  } finally {
    await browser.close();
    await site.close();
  }
}

function measureRates(databases, runs, count) {
  const measure = async (database) => ask((await database.fill()).follower, 'queryRate', count);
  return alternate(databases, runs, measure);
}

async function printFailover(databases, { runs, faults }) {
  const columns = [];
  for (const fault of faults)
    columns.push(await alternate(databases, runs, (database) => timeFailover(database, fault)));
  console.log("\nMilliseconds from a fault in the leader's tab until a follower gets an answer.\n");
  printTable(faults, columns, (times) => figure(times, LIMIT_MS));
}

async function timeFailover(database, fault) {
  const { leader, follower, worker } = await database.fill();
  const inject = await FAULTS[fault](leader);
  const startedAt = performance.now();
  await inject();
  // The worker of a closing tab can answer once more. That of a hung page may keep serving.
  const answer = await ask(follower, 'nextAnswer', LIMIT_MS, fault === 'hangs' ? null : worker);
  const tookMs = performance.now() - startedAt;

  // Tabs double their timeout after a hang, so the next sample would measure a repeated hang.
  if (fault === 'hangs') await database.closeAll();
  else await database.close(leader);
  return answer ? tookMs : Number.POSITIVE_INFINITY;
}

/** Returns each contender's results. They alternate, so that changes in system load affect both. */
async function alternate(databases, runs, measure) {
  const results = databases.map(() => []);
  for (let turn = 0; turn < runs; turn += 1)
    for (const [index, database] of databases.entries())
      results[index].push(await measure(database));
  return results;
}

function printTable(heads, columns, format) {
  const rowOf = (label, index) => [label, ...columns.map((column) => format(column[index]))];
  table(['', ...heads], Object.values(CONTENDERS).map(rowOf));
}

/** Calls a method of `bench` in tabs/page/pglite.mjs. */
function ask(tab, ...args) {
  return tab.evaluate((method, ...rest) => globalThis.bench[method](...rest), ...args);
}

/** The tabs that share one contender's database. */
class Database {
  #browser;
  #url;
  #size;
  #tabs = [];
  #worker;

  constructor({ browser, site, contender, storage, size }) {
    this.#size = size;
    this.#browser = browser;
    this.#url = site.url('pglite', { contender, storage });
  }

  /**
   * Replaces closed tabs, waits until they get answers, and brings a follower to the foreground.
   */
  async fill() {
    while (this.#tabs.length < this.#size) {
      const tab = await this.#browser.open(this.#url, () => undefined);
      this.#tabs.push(tab);
      await until(async () => {
        this.#worker = await ask(tab, 'nextAnswer', LIMIT_MS);
        return this.#worker;
      }, 'the database opens');
    }
    let leader;
    await until(async () => {
      const leads = await Promise.all(this.#tabs.map((tab) => ask(tab, 'isLeader')));
      leader = this.#tabs[leads.indexOf(true)];
      return leader;
    }, 'a tab leads');
    const follower = this.#tabs.findLast((tab) => tab !== leader);
    await follower.show();
    return { leader, follower, worker: this.#worker };
  }

  close(tab) {
    this.#tabs = this.#tabs.filter((other) => other !== tab);
    return tab.close();
  }

  async closeAll() {
    for (const tab of this.#tabs) await this.close(tab);
  }
}
