import { type Browser, chromium } from 'playwright-core';
import { headlessOptions } from './chromium-options.mjs';
import { ProcessGroup } from './process-group.ts';

/** A browser with a profile on disk, whose process can be killed. */
export interface KillableBrowser {
  readonly browser: Browser;
  /** Kills all of the browser's processes and waits for it to exit. */
  kill(): Promise<void>;
}

export async function launchKillable(profile: string): Promise<KillableBrowser> {
  const own = ['--headless=new', '--remote-debugging-port=0', `--user-data-dir=${profile}`];
  const { executablePath, args } = headlessOptions(...own, 'about:blank');
  const group = new ProcessGroup(executablePath, args);
  const kill = () => group.kill();
  try {
    const endpoint = await group.waitForOutput(/DevTools listening on (ws:\S+)/);
    return { browser: await chromium.connectOverCDP(endpoint), kill };
  } catch (error) {
    await kill();
    throw error;
  }
}
