import { spawn } from 'node:child_process';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../../test-support/brokers/broker.mjs';
import { superviseGroup } from '../../../../test-support/programs/command.mjs';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { nodeRedis } from './redis-bench.ts';

const SOON = { timeout: 25_000, interval: 100 };

test("the guide's replica survives a restart of Redis, and its job resumes", async () => {
  const redis = new Broker('redis');
  await redis.start();
  onTestFinished(() => redis.close());
  const readReport = async () => {
    const { command, close } = await nodeRedis(redis.at);
    return command('GET', '{orders}:report').finally(close);
  };

  await startReplica(redis.at);
  await expect.poll(readReport, SOON).toBe('report');

  // This Redis saves nothing, so only a new write brings the report back.
  await redis.kill();
  await redis.start();
  await expect.poll(readReport, SOON).toBe('report');
});

/** Runs the guide's code in its own process, which an unhandled `error` event would end. */
async function startReplica(path: string): Promise<void> {
  const snippet = readSnippet('docs/guide/quorums-and-fencing.md', 'redisFence');
  const contents = `
    import { setTimeout as sleep } from 'node:timers/promises';
    import { memory } from '@doyen/core';
    const transport = memory();
    const nextReport = (signal) => sleep(50, 'report', { signal });
    ${snippet.replace('createClient()', `createClient(${JSON.stringify({ socket: { path } })})`)}`;
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: import.meta.dirname },
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    conditions: ['doyen-source'],
    external: ['redis'],
  });

  const replica = spawn(process.execPath, ['--input-type=module'], {
    cwd: import.meta.dirname,
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  onTestFinished(superviseGroup(replica));
  replica.stdin.end(outputFiles[0]?.text);
}
