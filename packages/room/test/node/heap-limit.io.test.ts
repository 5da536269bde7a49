import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { totalmem } from 'node:os';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';

const source = new URL('../../src/node/heap-limit.ts', import.meta.url);

/** Returns the limit for rooms and V8's own, in MB, in a process with these options. */
function limitsWith(NODE_OPTIONS: string, args: string[]): [number, number] {
  const program = `const { heapLimit } = await import(${JSON.stringify(source)});
    const limits = [heapLimit(), v8.getHeapStatistics().heap_size_limit];
    console.log(JSON.stringify(limits.map((bytes) => bytes / 2 ** 20)));`;
  const options = { env: { NODE_OPTIONS }, encoding: 'utf8', timeout: 30_000 } as const;
  return JSON.parse(execFileSync(process.execPath, [...args, '--eval', program], options));
}

test.each([
  ['', ['--max-old-space-size=80'], 80],
  ['--max_old_space_size=128', [], 128],
  ['--max-old-space-size=128', ['--max-old-space-size=256'], 256],
])('D52: the young generation is not for rooms (%j, %j)', (options, args, expected) => {
  expect(limitsWith(options, args)[0]).toBe(expected);
});

test.each([
  ['--max-old-space-size-percentage=3', ['--max-old-space-size=80']],
  ['', ['--max-old-space-size-percentage', '3']],
])('D52: a percentage limits the old generation too (%j, %j)', (options, args) => {
  const memoryMb = Math.min(totalmem(), process.constrainedMemory() || Infinity) / 2 ** 20;
  expect(limitsWith(options, args)[0]).toBe(Math.floor(memoryMb * 0.03));
});

test("D52: so does a worker's maxOldGenerationSizeMb", async () => {
  const program = `import(${JSON.stringify(source)}).then(({ heapLimit }) =>
    require('node:worker_threads').parentPort.postMessage(heapLimit() / 2 ** 20))`;
  const resourceLimits = { maxOldGenerationSizeMb: 64 };
  const worker = new Worker(program, { eval: true, resourceLimits, execArgv: [], env: {} });
  expect(await once(worker, 'message')).toEqual([64]);
});

test.each(['', '--max-old-space-size=0'])(
  "D52: without a size, V8's limit applies (%j)",
  (options) => {
    const [limit, v8Limit] = limitsWith(options, []);
    expect(limit).toBe(v8Limit);
  },
);
