// There are no signaling hints. `--full` simulates 10,000 node-hours of stalls, and `--seeds=1-250`
// runs one shard of those.
import { printAims } from './membership/aims.mjs';
import { planOf } from './membership/plan.mjs';
import { Pool } from './membership/pool.mjs';
import {
  printEvictions,
  printEvictionsOf,
  printFailover,
  printHeal,
  printTraffic,
} from './membership/tables.mjs';

/** Measures failover, traffic, partition recovery and false evictions on a simulated network. */
export async function run({ isSmoke, isFull = false, isSmall = false, seeds = null }) {
  const plan = planOf({ isSmoke, isFull, isSmall });
  const pool = new Pool();
  const startedAt = performance.now();
  const before = process.cpuUsage();
  try {
    if (seeds !== null) return await printEvictionsOf(pool, plan.evictions, seeds);
    console.log('Seeds count from 1 in every row. Latency 20–60 ms one way.\n');
    const violations = [];
    const failover = await printFailover(pool, plan.failover, violations);
    const traffic = await printTraffic(pool, plan.traffic, violations);
    const heal = await printHeal(pool, plan.heal, violations);
    const evictions = await printEvictions(pool, plan.evictions, violations);
    printAims({ failover, traffic, heal, evictions, violations });
  } finally {
    const { user, system } = process.cpuUsage(before);
    const tookS = Math.round((performance.now() - startedAt) / 1000);
    const processorS = Math.round((user + system) / 1_000_000);
    console.log(`\nTook ${tookS} s, with ${processorS} s of processor time.`);
    await pool.close();
  }
}
