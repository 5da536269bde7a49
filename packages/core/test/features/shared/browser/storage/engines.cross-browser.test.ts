import { describe, expect, it, onTestFinished } from 'vitest';
import * as firefox from '../../../../../../../test-support/browsers/firefox.ts';
import * as webkit from '../../../../../../../test-support/browsers/webkit.ts';
import type { StoragePage } from './page.ts';
import { serve } from './site.ts';

declare const page: StoragePage;

describe.runIf(process.platform === 'linux').each([
  { name: 'Firefox', launch: firefox.launch },
  { name: 'WebKit', launch: webkit.launch },
])('inWorker() in $name', ({ launch }) => {
  it('H9b: a blocked page and worker do not undo a confirmed IndexedDB write', async () => {
    const site = await serve((response) => setTimeout(() => response.end(), 7000));
    onTestFinished(() => site.close());
    const browser = await launch();
    onTestFinished(() => browser.close());
    const open = async () => {
      const tab = await browser.open(`${site.origin}/?backend=indexed-db`);
      await expect
        .poll(() => tab.evaluate(() => page.view().status), { timeout: 30_000 })
        .toBe('ready');
      return tab;
    };
    const [leader, next] = [await open(), await open()];
    await next.evaluate(() => page.succeed());
    // The page spins, because Firefox keeps serving its workers during a synchronous request.
    await leader.evaluate(async () => {
      page.api.writeLate().catch(() => undefined);
      await new Promise((resolve) => setTimeout(resolve, 500));
      for (const end = performance.now() + 8000; performance.now() < end;);
    });
    expect(await next.evaluate(() => page.succession)).toBe('stored');
    expect(await leader.evaluate(() => page.api.read())).toBe('confirmed');
  });
});
