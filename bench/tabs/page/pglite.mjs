import { inWorker, shared } from '@doyen/core/shared';
import { PGliteWorker } from '@electric-sql/pglite/worker';
import { measureRate } from './rates.mjs';

const WHO = "select current_setting('bench.worker') as worker";

const startWorker = (name) => new Worker('/pglite-worker.js', { type: 'module', name });
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

const contenders = {
  doyen(dataDir) {
    const factory = inWorker(() => startWorker('doyen'));
    const { api, subscribe, getSnapshot } = shared('pglite', factory, { keyed: true })(dataDir);
    subscribe(() => undefined);
    return { query: api.query, isLeader: () => getSnapshot().isLeader };
  },
  pglite(dataDir) {
    const worker = startWorker('pglite');
    // `db.isLeader` stays false if this message arrives while the page waits for its own lock.
    let isLeader = false;
    worker.addEventListener('message', ({ data }) => {
      isLeader ||= data.type === 'leader-now';
    });
    const db = new PGliteWorker(worker, { dataDir });
    // A query that is in flight when the leader changes may never settle, so stop waiting for it.
    const abandon = () => new Promise((_, reject) => db.onLeaderChange(reject));
    return { query: (sql) => db.query(sql), isLeader: () => isLeader, abandon };
  },
};

const { contender, storage } = Object.fromEntries(new URLSearchParams(location.search));
const {
  query,
  isLeader,
  abandon = () => new Promise(() => undefined),
} = contenders[contender](`${storage}://${contender}`);

globalThis.bench = {
  isLeader,
  queryRate: (count) => measureRate(() => query('select 1'), count, 1),

  /** Resolves with the ID of the first worker other than `former` to answer, or with null. */
  async nextAnswer(limitMs, former) {
    let isLate = false;
    const late = sleep(limitMs).then(() => {
      isLate = true;
    });
    while (!isLate) {
      // A rejection means that the leader has changed, and the loop tries again.
      const result = await Promise.race([query(WHO), abandon(), late]).catch(() => sleep(0));
      if (result && result.rows[0].worker !== former) return result.rows[0].worker;
    }
    return null;
  },
};
