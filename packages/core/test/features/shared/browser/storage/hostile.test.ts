import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type BrowserContext, chromium, type Frame, type Page } from 'playwright-core';
import { beforeAll, expect, it } from 'vitest';
import { EVENTUALLY } from '../../../../../../../test-support/browsers/chromium-fixture.ts';
import { chromiumOptions } from '../../../../../../../test-support/browsers/chromium-options.mjs';
import type { Site } from '../../../../../../../test-support/site.ts';
import type { StoragePage } from './page.ts';
import { serve } from './site.ts';

declare const page: StoragePage;

let site: Site;
let profile: BrowserContext;

// Only a full browser with a profile on disk has settings, and keeps its databases when their
// connections are closed.
beforeAll(async () => {
  site = await serve();
  const directory = await mkdtemp(join(tmpdir(), 'doyen-profile-'));
  const cookies = { 'localhost,*': { setting: 2 } };
  const files = {
    'Default/Preferences': { profile: { content_settings: { exceptions: { cookies } } } },
    'Local State': { internal_only_uis_enabled: true },
  };
  await mkdir(join(directory, 'Default'));
  for (const [name, content] of Object.entries(files))
    await writeFile(join(directory, name), JSON.stringify(content));
  const hosts = '--host-resolver-rules=MAP localhost 127.0.0.1';
  profile = await chromium.launchPersistentContext(directory, chromiumOptions(hosts));
  return async () => {
    await profile.close();
    await site.close();
    await rm(directory, { recursive: true, maxRetries: 5 });
  };
});

const shows = (tab: Page | Frame, view: object) =>
  expect.poll(() => tab.evaluate(() => page.view()), EVENTUALLY).toMatchObject(view);

async function open(url: string): Promise<Page> {
  const tab = await profile.newPage();
  await tab.goto(url);
  return tab;
}

it('H9d: inWorker() works and fails over in frames whose storage is blocked', async () => {
  const openFrame = async () => {
    const tab = await open(`${site.origin}/worker.js`);
    const url = `${site.origin.replace('127.0.0.1', 'localhost')}/?backend=memory`;
    await tab.setContent(`<iframe src="${url}"></iframe>`);
    const frame = tab.frames()[1] as Frame;
    await shows(frame, { status: 'ready' });
    return frame;
  };
  const [leader, follower] = [await openFrame(), await openFrame()];
  await expect(leader.evaluate(() => navigator.locks.request('any', () => 0))).rejects.toThrow(
    'SecurityError',
  );
  await follower.evaluate(() => page.api.publish('kept'));
  await shows(follower, { value: 'kept' });
  await leader.page().close();
  await shows(follower, { status: 'ready', isLeader: true, value: 'kept' });
  expect(await follower.evaluate(() => page.api.write(''))).toBe('stored');
  await follower.page().close();
});

it('B8d: force-closed connections change nothing, and a later clearing is still noticed', async () => {
  const url = `${site.origin}/?backend=memory`;
  const tabs = [await open(url), await open(url)] as const;
  const [, follower] = tabs;
  await follower.evaluate(() => page.api.publish('kept'));
  await follower.evaluate(() => void page.follow());
  const stream = () => follower.evaluate(() => page.stream);

  const internals = await open('chrome://indexeddb-internals');
  const witness = await follower.evaluateHandle(
    () =>
      new Promise<{ closed: Promise<unknown> }>((resolve) => {
        const request = indexedDB.open('witness');
        request.onsuccess = () =>
          resolve({
            closed: new Promise(
              (done) => (request.result.onclose = () => done(request.result.name)),
            ),
          });
      }),
  );
  await internals.getByText('Force close').first().click();
  await witness.evaluate(({ closed }) => closed);
  const { items } = await stream();
  await expect
    .poll(async () => stream().then((now) => now.error || now.items > items + 20), EVENTUALLY)
    .toBe(true);
  for (const tab of tabs) await shows(tab, { status: 'ready', value: 'kept' });

  const session = await profile.newCDPSession(follower);
  await session.send('Storage.clearDataForOrigin', { origin: site.origin, storageTypes: 'all' });
  for (const tab of tabs) await shows(tab, { status: 'ready', value: '' });
  expect(await stream()).toMatchObject({ error: 'storage-cleared' });
});
