import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser, BrowserContext, Page, Route } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, expect } from 'vitest';
import { createSignalingServer } from '../../../../signaling/src/node/server.ts';
import { withResolvers } from '../../../src/base/promise.ts';
import { launch, openSite, type Site } from '../../store/browser/lab.ts';

/** A generous polling deadline, which only guards against hanging. */
export const EVENTUALLY = { timeout: 30_000 };

/**
 * Serves `entry`, which must define `globalThis.app`, to Chromium for the enclosing suite.
 * An uncaught error in a page fails the test.
 *
 * @returns A function that opens a tab. Tabs in different profiles act as separate devices.
 */
export function setUpChromium(entry: URL): (profile?: string) => Promise<Page> {
  const profiles = new Map<string, BrowserContext>();
  const errors: string[] = [];
  let site: Site;
  let browser: Browser;

  beforeAll(async () => {
    site = await openSite(entry);
    browser = await launch();
  });

  afterEach(async () => {
    const uncaught = [...errors];
    await Promise.all([...profiles.values()].map((context) => context.close()));
    profiles.clear();
    errors.length = 0;
    expect(uncaught).toEqual([]);
  });

  afterAll(async () => {
    await browser?.close();
    await site?.close();
  });

  return async (profile = 'default') => {
    const context = profiles.get(profile) ?? (await browser.newContext());
    profiles.set(profile, context);
    const tab = await context.newPage();
    tab.on('pageerror', ({ message }) => errors.push(message));
    await tab.goto(site.origin);
    await tab.waitForFunction(() => 'app' in globalThis);
    return tab;
  };
}

/** Runs a signaling server for each test in the enclosing suite. Returns a getter for its URL. */
export function setUpSignaling(): () => string {
  let signalingUrl: string;

  beforeEach(async () => {
    const server = createServer().listen(0, '127.0.0.1');
    const signaling = createSignalingServer({ origins: '*' });
    signaling.attach(server);
    await once(server, 'listening');
    signalingUrl = `ws://127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
    return async () => {
      await signaling.close({ spreadMs: 0 });
      server.close();
    };
  });

  return () => signalingUrl;
}

/** Blocks a tab's main thread. Resolves once it is blocked, with a function that unblocks it. */
export async function hang(tab: Page): Promise<() => Promise<void>> {
  const { promise, resolve } = withResolvers<Route>();
  await tab.route('**/hang', resolve);
  // A synchronous request blocks for exactly as long as the test wants, without using a core.
  await tab.evaluate(() => {
    setTimeout(() => {
      const request = new XMLHttpRequest();
      request.open('GET', '/hang', false);
      request.send();
    });
  });
  const route = await promise;
  return () => route.fulfill({ body: '' });
}
