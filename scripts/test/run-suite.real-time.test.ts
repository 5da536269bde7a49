import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { describe, expect, test, vi } from 'vitest';
import { connection } from '../../test-support/network/connection.ts';
import { root } from '../../test-support/source.ts';
import { runSuite } from '../runner/run-suite.mjs';

const cwd = fileURLToPath(new URL('broken-suites', import.meta.url));
/** Several times what these suites need to reach their fault. */
const MAX_SILENCE_MS = 20_000;

async function run(name: string, script?: string[]) {
  const lines: string[] = [];
  const print = (line: string) => void lines.push(line);
  const { failed } = await runSuite(
    { name, ...(script && { script }) },
    { cwd, maxSilenceMs: MAX_SILENCE_MS, limitMs: 10 * MAX_SILENCE_MS, print },
  );
  const output = lines.join('\n');
  return { failed, output, port: Number(/listening on (\d+)/.exec(output)?.[1]) };
}

async function expectClosed(port: number): Promise<void> {
  expect(port).toBeGreaterThan(0);
  await vi.waitFor(async () => expect(await connection(port)).toBe('ECONNREFUSED'), 10_000);
}

/**
 * Starts a run, signals it once its first suite has started, and waits for the end of its output.
 */
async function interrupt([file = '', ...args]: string[], signal: NodeJS.Signals) {
  const child = spawn(file, [...args, 'lint'], { cwd: root });
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
    if (!child.killed && output.includes('types started')) child.kill(signal);
  });
  const exit = await once(child, 'close');
  return { exit, output };
}

describe.runIf(process.platform !== 'win32')('a suite', () => {
  test.concurrent('in an endless loop is ended with its file and stack', async () => {
    const { failed, output, port } = await run('endless-loop');
    expect(failed).toContain('endless-loop: hung in endless-loop.ts');
    expect(output).toMatch(/Still running: endless-loop\.ts.*at spinForever /s);
    await expectClosed(port);
  });

  test.concurrent('that is blocked in native code is ended with its file', async () => {
    const { failed, output } = await run('native-call');
    expect(failed).toEqual(['native-call: hung in native-call.ts']);
    expect(output).toContain('blocked in native code');
  });

  test.concurrent('that hangs in Playwright is ended, and its test is named', async () => {
    const { failed, output } = await run('browser', ['test:endless']);
    expect(failed).toEqual(['browser: hung']);
    expect(output).toContain('never ends in Playwright');
  });

  test.concurrent('that is slow passes, as long as its tests keep finishing', async () => {
    const { failed, output } = await run('slow');
    expect(failed).toEqual([]);
    expect(output).toContain('25 passed');
  });

  test('that crashes fails, and leaves no process behind', async () => {
    const { failed, port } = await run('crash');
    expect(failed).toEqual(['crash: exited with code 128']);
    await expectClosed(port);
  });

  test('of simulations refuses servers and native addons', async () => {
    const { failed, output } = await run('misplaced');
    expect(failed).toEqual(['listens', 'loads an addon']);
    expect(output).toMatch(/cannot start a server.*cannot load the native addon/s);
  });

  test('that is interrupted ends the run with a failure', async () => {
    const { exit, output } = await interrupt([process.execPath, 'scripts/test.mjs'], 'SIGINT');
    expect(exit).toEqual([130, null]);
    expect(output).toMatch(/failed: the run was interrupted during types\n0 passed, 1 failed\n$/);
  });

  test('ends when only npm is terminated', async () => {
    const { output } = await interrupt(['npm', 'test', '--'], 'SIGTERM');
    expect(output).toContain('failed: the run was interrupted');
  });
});
