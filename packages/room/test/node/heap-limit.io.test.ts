import { execFileSync } from 'node:child_process';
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

test.each(['', '--max-old-space-size=0'])(
  "D52: without a size, V8's limit applies (%j)",
  (options) => {
    const [limit, v8Limit] = limitsWith(options, []);
    expect(limit).toBe(v8Limit);
  },
);
