import { expect, test } from 'vitest';
import { connection } from '../network/connection.ts';
import { command } from './command.mjs';

const LIMIT_MS = 20_000;

function node(script: string, limitMs = LIMIT_MS) {
  return command(process.execPath, ['-e', script], { limitMs, quiet: true });
}

test('returns the exit code and the output', async () => {
  const ended = await node('console.log("out"); console.error("err"); process.exit(3)');
  expect(ended.code).toBe(3);
  expect(ended.output).toContain('out');
});

test('captures large output completely', async () => {
  const { output } = await node('process.stdout.write("x".repeat(1_000_000) + "last word")');
  expect(output).toMatch(/x{1000}last word$/);
});

test('kills the whole process group on timeout', async () => {
  // The grandchild listens on its port until it is killed.
  const grandchild = `const server = require('node:net').createServer();
    server.listen(0, '127.0.0.1', () => console.log(server.address().port))`;
  const script = `const { spawn } = require('node:child_process');
    spawn(process.execPath, ['-e', ${JSON.stringify(grandchild)}], { stdio: 'inherit' });
    setTimeout(() => undefined, 60_000)`;
  let port = 0;
  // Startup can be slow on a busy machine.
  for (let limitMs = 2_000; port === 0 && limitMs < LIMIT_MS; limitMs *= 2) {
    const ended = await node(script, limitMs);
    expect(ended.timedOut).toBe(true);
    port = Number(ended.output.trim());
  }
  expect(port).toBeGreaterThan(0);
  await expect.poll(() => connection(port), { timeout: 5_000 }).toBe('ECONNREFUSED');
}, 60_000);

test('ends a program that never stops printing', async () => {
  const ended = await node('setInterval(() => console.log("still here"), 10)', 1000);
  expect(ended.timedOut).toBe(true);
});

test('returns exit code 127 for a missing program', async () => {
  const ended = await command('/nowhere/doyen', [], { limitMs: LIMIT_MS, quiet: true });
  expect(ended.code).toBe(127);
});
