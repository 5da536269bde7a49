// Chromium discards the messages of a page that is in `print()`. The unit tests imitate that, and
// this checks that a real page notices its pause.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { launchChromium } from '../../../../../../test-support/browsers/lifecycle-chromium.ts';
import { openSite } from '../../../../../../test-support/site.ts';
import type { DoyenNode } from '../../../../src/index.ts';
import type { TestPage } from './app/main.ts';

declare const page: TestPage;
declare const node: DoyenNode;

it('B1h: without locks, a tab that has printed meets the tab that opened meanwhile', async () => {
  const site = await openSite(new URL('app/main.ts', import.meta.url));
  const browser = await launchChromium({ canPrint: true });
  onTestFinished(() => browser.close().then(() => site.close()));
  const joinAlone = async () => {
    const transport = page.broadcastChannel({ locks: null });
    const node = await page.join({ cluster: 'print', transport });
    await node.leadership.waitForLeader();
    Object.assign(globalThis, { node });
    return node.members.length;
  };

  // Each node repeats its announcement after 1.5 s, which must not be what introduces them.
  const printer = await browser.open(site.origin);
  await printer.evaluate(joinAlone);
  await sleep(2000);
  const closePreview = await printer.print();
  const newcomer = await browser.open(site.origin, printer);
  expect(await newcomer.evaluate(joinAlone)).toBe(1);
  await sleep(2000);
  await closePreview();

  await newcomer.until(() => node.members.length === 2);
});
