import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { PATIENTLY } from '../../common/tabs.ts';
import { startPlatform } from '../platform.mjs';

const sees = (page: Page, text: string) =>
  expect.poll(() => page.textContent('body'), PATIENTLY).toContain(text);

it('D1, D2, D3: the cinema outlives its visitors and an outage, and admits only its users', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-edge-'));
  const browser = new DiskProfiles();
  let edge = await startPlatform({ folder });
  onTestFinished(async () => {
    await Promise.all([edge.kill(), browser.close()]);
    rmSync(folder, { recursive: true });
  });
  const open = async (link: string, prelude = '') => {
    const page = await browser.newPage();
    await page.addInitScript(prelude);
    await page.goto(link);
    return page;
  };
  const visit = async (user: string, prelude?: string) =>
    open(await edge.administer('PUT', user), prelude);

  const stranger = await open(`${edge.origin}/#ann.guess`);
  const ann = await visit('ann');
  await ann.click('#A1');
  const bob = await visit('bob');
  await sees(bob, 'A1: ann');
  await sees(bob, '(connected). Online: ann, bob');
  await sees(stranger, 'This link is not valid');
  expect(await stranger.locator('button').count()).toBe(0);
  await stranger.close();
  expect((await fetch(`${edge.origin}/users/eve`, { method: 'PUT' })).status).toBe(401);

  await edge.kill();
  await bob.click('#A2');
  await sees(ann, 'A2: bob');
  edge = await startPlatform({ folder, port: edge.port });

  const cat = await visit('cat', 'delete globalThis.RTCPeerConnection');
  await sees(cat, 'A2: bob');
  await sees(cat, 'Online: ann, bob, cat');
  await edge.administer('DELETE', 'cat');
  await sees(cat, 'You have been removed');
  await sees(ann, 'Online: ann, bob\n');

  for (const page of [ann, bob, cat]) await page.close();
  await sees(await visit('dan'), 'A1: annA2: bob');
});
