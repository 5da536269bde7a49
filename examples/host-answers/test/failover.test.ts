import { expect, onTestFinished, test } from 'vitest';
import { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { serve } from '../../common/serve.mjs';
import { PATIENTLY } from '../../common/tabs.ts';
import { attach, handle } from '../server.ts';

test('a new host gets the answer that the previous one was waiting for', async () => {
  const site = await serve('host-answers', { port: 0, attach, handle });
  onTestFinished(() => site.close());
  const browser = new DiskProfiles();
  onTestFinished(() => browser.close());

  // Each page has its own profile, so only WebRTC connects them.
  const [host, guest] = [await browser.newPage(), await browser.newPage()];
  await host.goto(String(site.local[0]));
  await host.waitForSelector('[data-leader=true]');
  await host.waitForURL(/#room=/);
  await guest.goto(host.url());
  await guest.waitForSelector('[data-leader=false]');

  // The first host never receives its response, however slowly this test runs.
  let withheld: string | undefined;
  await host.route('**/api/answers?*', async (route) => {
    withheld = (await (await route.fetch()).json()).answer;
  });
  await guest.fill('input', 'Should we ship on Friday?');
  await guest.click('button');
  await expect.poll(() => withheld, PATIENTLY).toContain('the answer is');
  expect(await guest.textContent('dd')).toBe('Thinking…');

  await host.close();
  await expect.poll(() => guest.textContent('dd'), PATIENTLY).toBe(withheld);
});
