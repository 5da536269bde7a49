import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { type Browser, chromium } from 'playwright-core';
import { chromiumOptions } from '../../scripts/chromium-options.mjs';

/** A browser with a profile on disk, whose process can be killed. */
export interface KillableBrowser {
  readonly browser: Browser;
  /** Kills all of the browser's processes and waits for it to exit. */
  kill(): Promise<void>;
}

export async function launchKillable(profile: string): Promise<KillableBrowser> {
  const own = ['--headless=new', '--remote-debugging-port=0', `--user-data-dir=${profile}`];
  const { executablePath, args } = chromiumOptions(...own, 'about:blank');
  // A separate process group lets one signal kill all of its processes.
  const child = spawn(executablePath, args, {
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exit = once(child, 'exit');
  const kill = async (): Promise<void> => {
    if (child.exitCode === null && child.signalCode === null)
      process.kill(-pidOf(child), 'SIGKILL');
    await exit;
  };
  try {
    return { browser: await chromium.connectOverCDP(await endpoint(child)), kill };
  } catch (error) {
    await kill();
    throw error;
  }
}

/** Reads the DevTools endpoint from the browser's stderr. */
async function endpoint(child: ChildProcess): Promise<string> {
  const lines = createInterface({ input: child.stderr as NodeJS.ReadableStream });
  for await (const line of lines) {
    const found = /DevTools listening on (ws:\S+)/.exec(line)?.[1];
    if (found) {
      child.stderr?.resume();
      return found;
    }
  }
  throw new Error('Chromium exited before printing its DevTools endpoint.');
}

function pidOf({ pid }: ChildProcess): number {
  if (pid === undefined) throw new Error('The browser did not start.');
  return pid;
}
