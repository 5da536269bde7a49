import type { ServerResponse } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { EVENTUALLY } from '../../../../../../../test-support/browsers/chromium-fixture.ts';
import {
  launchChromium,
  type Tab,
} from '../../../../../../../test-support/browsers/lifecycle-chromium.ts';
import { bundleApp, Site } from '../../../../../../../test-support/site.ts';
import type { Feeds } from './page.ts';

declare const feeds: Feeds;

it('H17: a client that pauses in a hidden leader needs its own option or preferVisible', async () => {
  const app = await bundleApp(new URL('page.ts', import.meta.url));
  const streams = new Set<ServerResponse>();
  const site = await Site.listen((request, response) => {
    if (request.url !== '/events') return app(request, response);
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: old\n\n');
    streams.add(response.on('close', () => streams.delete(response)));
  });
  onTestFinished(() => site.close());
  const browser = await launchChromium();
  onTestFinished(() => browser.close());

  const first = await browser.open(site.origin);
  const old = { status: 'ready', value: 'old' };
  await expect
    .poll(() => snapshots(first), EVENTUALLY)
    .toMatchObject({ defaults: old, openWhenHidden: old, preferVisible: old });
  const opened = new Set(streams);

  const second = await browser.open(site.origin, first);
  // The hidden tab closes two of its three streams, and the visible tab opens one.
  await expect
    .poll(() => [...streams].map((stream) => (opened.has(stream) ? 'kept' : 'new')), EVENTUALLY)
    .toEqual(['kept', 'new']);
  for (const stream of streams) stream.write('data: new\n\n');

  await expect
    .poll(() => snapshots(second), EVENTUALLY)
    .toMatchObject({
      defaults: { status: 'ready', value: 'old', isLeader: false },
      openWhenHidden: { status: 'ready', value: 'new', isLeader: false },
      preferVisible: { status: 'ready', value: 'new', isLeader: true },
    });
  expect(browser.pageErrors).toEqual([]);
});

function snapshots(tab: Tab) {
  return tab.evaluate(() =>
    Object.fromEntries(Object.entries(feeds).map(([name, feed]) => [name, feed.getSnapshot()])),
  );
}
