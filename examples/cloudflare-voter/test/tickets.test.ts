import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSecret } from '@doyen/core/websocket';
import { chromium, type Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { headlessOptions } from '../../../test-support/browsers/chromium-options.mjs';
import { openSite } from '../../../test-support/site.ts';
import { PATIENTLY } from '../../common/tabs.ts';
import { startPlatform } from '../platform.mjs';

const secret = createSecret();
const expectTicket = (page: Page, number: number) =>
  expect
    .poll(async () => (await page.locator('li').allTextContents()).at(-1), PATIENTLY)
    .toBe(`Ticket ${number}`);

async function take(page: Page, expected: number): Promise<void> {
  await page.click('button');
  await expectTicket(page, expected);
}

it('R2, R3: two browsers and a Durable Object survive the loss of each voter and a restart of all', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-edge-'));
  const html = readFileSync(new URL('../index.html', import.meta.url), 'utf8');
  const site = await openSite(new URL('../voter.ts', import.meta.url), {
    html: () => html.replace('voter.ts', 'voter.js'),
  });
  site.startSignaling();
  let edge = await startPlatform({ folder, secret });
  const { port } = edge;
  onTestFinished(async () => {
    await Promise.all([edge.kill(), site.close()]);
    rmSync(folder, { recursive: true });
  });
  const launch = async (id: string) => {
    const context = await chromium.launchPersistentContext(
      path.join(folder, id),
      headlessOptions(),
    );
    onTestFinished(() => context.close());
    const page = await context.newPage();
    await page.goto(`${site.origin}/?id=${id}&port=${port}#room=${secret}`);
    return page;
  };

  let [ada, bob] = await Promise.all([launch('ada'), launch('bob')]);
  await take(ada, 1);
  await take(bob, 2);

  await edge.kill();
  await take(ada, 3);
  edge = await startPlatform({ folder, secret, port });

  await ada.context().close();
  await take(bob, 4);

  // Everyone stops. Of the two that return, only the Durable Object has stored ticket 4.
  await Promise.all([edge.kill(), bob.context().close()]);
  edge = await startPlatform({ folder, secret, port });
  ada = await launch('ada');
  await take(ada, 5);

  // Everyone stops again. Bob has missed ticket 5, so he must wait for Ada's IndexedDB.
  await Promise.all([edge.kill(), ada.context().close()]);
  bob = await launch('bob');
  await bob.click('button');
  await sleep(2000);
  expect(await bob.locator('li').count()).toBe(0);
  ada = await launch('ada');
  await expectTicket(bob, 6);

  edge = await startPlatform({ folder, secret, port });
  await bob.context().close();
  await take(ada, 7);
}, 240_000);
