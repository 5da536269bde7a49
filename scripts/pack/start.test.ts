// The other suites run with everything installed, so they would miss an import that the demo's
// partial installation cannot resolve.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { superviseGroup } from '../../test-support/programs/command.mjs';
import { files, root } from '../../test-support/source.ts';

const HEAVY_TOOLS = ['workerd', 'bun', 'deno', 'puppeteer-core', 'vitepress', 'posthog-js'];

test('a first npm start leaves out the heavy tools, and its Docs link installs what it lacks', async () => {
  const clone = mkdtempSync(path.join(tmpdir(), 'doyen-start-'));
  onTestFinished(() => rmSync(clone, { recursive: true, maxRetries: 5 }));
  // The list of source files leaves out folders whose names start with a dot.
  for (const file of [...files, 'docs/.vitepress']) {
    cpSync(path.join(root, file), path.join(clone, file), { recursive: true });
  }

  const url = await start(clone);
  const statusOf = async (page: string) => (await fetch(url + page)).status;
  expect(await statusOf('poker.html')).toBe(200);
  expect(heavyToolsIn(clone)).toEqual([]);

  const guide = 'docs/guide/introduction.html';
  expect(await statusOf(guide)).toBe(503);
  await expect.poll(() => statusOf(guide), { timeout: 120_000, interval: 500 }).not.toBe(503);
  expect(await (await fetch(url + guide)).text()).toContain('<h1 id="introduction"');
  expect(heavyToolsIn(clone)).toEqual(['vitepress', 'posthog-js']);
}, 280_000);

/** Runs the demo until the test ends, and returns its URL. */
async function start(cwd: string): Promise<string> {
  const demo = spawn(process.execPath, ['scripts/start.mjs'], {
    cwd,
    env: { ...process.env, PORT: '0', NODE_ENV: undefined },
    stdio: ['ignore', 'pipe', 'inherit'],
    detached: true,
  });
  const killGroup = superviseGroup(demo);
  const exited = once(demo, 'exit');
  onTestFinished(async () => {
    killGroup();
    await exited;
  });

  const output: string[] = [];
  return new Promise((resolve, reject) => {
    createInterface({ input: demo.stdout }).on('line', (line) => {
      output.push(line);
      const url = /this machine +(\S+)/.exec(line)?.[1];
      if (url) resolve(url);
    });
    void exited.then(() => reject(new Error(`npm start exited:\n${output.join('\n')}`)));
  });
}

function heavyToolsIn(clone: string): string[] {
  const installed = readdirSync(path.join(clone, 'node_modules/.pnpm'));
  return HEAVY_TOOLS.filter((name) => installed.some((folder) => folder.startsWith(`${name}@`)));
}
