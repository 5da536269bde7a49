// @ts-check
// Several Redis servers that talk to each other on loopback.
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../programs/free-port.mjs';
import { startRedis } from './redis.mjs';

/** @typedef {(cleanup: () => Promise<void>) => void} OnFinished */
/** @typedef {Awaited<ReturnType<typeof startNode>>} RedisNode */

/**
 * Starts a primary and its replica. `failOver()` swaps their roles, and closes no connection.
 *
 * @param {OnFinished} onFinished
 */
export async function startRedisPair(onFinished) {
  const first = await startNode(onFinished, { 'repl-diskless-sync-delay': '0' });
  const second = await startNode(onFinished, { 'repl-diskless-sync-delay': '0' });
  await second.command(`REPLICAOF 127.0.0.1 ${first.port}`);
  await untilReply(first, 'INFO replication', 'state=online');

  async function failOver() {
    await first.command('FAILOVER');
    await untilReply(first, 'INFO replication', 'master_link_status:up');
  }
  return { first, second, failOver };
}

/**
 * Starts a Redis Cluster of two primaries, with half of the slots each.
 *
 * @param {OnFinished} onFinished
 */
export async function startRedisCluster(onFinished) {
  const settings = async () => ({
    'cluster-enabled': 'yes',
    'cluster-announce-ip': '127.0.0.1',
    'cluster-port': String(await freePort()),
  });
  const bus = await settings();
  const first = await startNode(onFinished, bus);
  const second = await startNode(onFinished, await settings());

  await first.command('CLUSTER ADDSLOTSRANGE 0 8191');
  await second.command('CLUSTER ADDSLOTSRANGE 8192 16383');
  await second.command(`CLUSTER MEET 127.0.0.1 ${first.port} ${bus['cluster-port']}`);
  for (const node of [first, second]) await untilReply(node, 'CLUSTER INFO', 'cluster_state:ok');
  return { first, second };
}

/**
 * @param {OnFinished} onFinished
 * @param {Record<string, string>} settings
 */
async function startNode(onFinished, settings) {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-redis-'));
  const port = await freePort();
  const { socket, kill } = await startRedis({
    folder,
    overrides: { ...settings, bind: '127.0.0.1', port: String(port) },
  });
  onFinished(async () => {
    await kill();
    rmSync(folder, { recursive: true });
  });

  /** @param {string} line */
  function command(line) {
    const connection = connect(socket);
    connection.write(`${line}\r\nQUIT\r\n`);
    return text(connection);
  }
  return { port, socket, command };
}

/**
 * @param {RedisNode} node
 * @param {string} line
 * @param {string} expected
 */
async function untilReply(node, line, expected) {
  const signal = AbortSignal.timeout(20_000);
  while (!(await node.command(line)).includes(expected)) await sleep(50, undefined, { signal });
}
