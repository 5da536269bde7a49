// Chromium takes the page's port for a public address here, although everything is on loopback.
import { type Browser, chromium } from 'playwright-core';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { EVENTUALLY } from '../../../../test-support/browsers/chromium-fixture.ts';
import {
  chromiumOptions,
  headlessOptions,
} from '../../../../test-support/browsers/chromium-options.mjs';
import { bundleApp, Site } from '../../../../test-support/site.ts';
import type { App } from './local-network-app.ts';

declare const app: App;

const PERMISSION = 'Local Network Access';
const listener = await bundleApp(new URL('local-network-app.ts', import.meta.url));
const publicSite = await Site.listen(listener);
const localSite = await Site.listen(listener);
/** It does not upgrade, so it also stands for a server that is down. */
const serverPort = new URL(localSite.origin).port;
const publicPort = new URL(publicSite.origin).port;
const publicOrigin = `http://app.example:${publicPort}`;

/** Nobody can answer a prompt. Chromium then records a denial, and its headless shell does not. */
let denying: Browser;
let dismissing: Browser;

beforeAll(async () => {
  const flags = [
    `--ip-address-space-overrides=127.0.0.1:${publicPort}=public`,
    '--host-resolver-rules=MAP *.example 127.0.0.1',
  ];
  denying = await chromium.launch(chromiumOptions(...flags));
  dismissing = await chromium.launch(headlessOptions(...flags));
  return () => Promise.all([denying, dismissing, publicSite, localSite].map((it) => it.close()));
});

describe.each(['signaling', 'websocket', 'server'] as const)('W5g, W8j: a fault of %s', (kind) => {
  /** Connects, and returns a poll of the page's warnings. */
  async function visit(browser: Browser, origin: string, host: string, permissions?: string[]) {
    const page = await browser.newPage(permissions && { permissions });
    onTestFinished(() => page.close());
    await page.goto(origin);
    const url = `ws://${host}:${serverPort}/v1`;
    await page.evaluate(({ kind, url }) => void app.connect[kind](url), { kind, url });
    return () => page.evaluate(() => app.warnings.join('\n'));
  }

  test.each(['127.0.0.1', 'intranet.example'])(
    'names the permission that %s needs',
    async (host) => {
      const warnings = await visit(denying, publicSite.origin, host);
      await expect.poll(warnings, EVENTUALLY).toContain(PERMISSION);
    },
  );

  test('names the permission if the prompt was dismissed', async () => {
    const warnings = await visit(dismissing, publicOrigin, '127.0.0.1');
    await expect.poll(warnings, EVENTUALLY).toContain(PERMISSION);
  });

  test.each([
    { page: 'a local page', origin: localSite.origin },
    { page: 'a page that has it', origin: publicSite.origin, granted: ['local-network-access'] },
  ])('does not blame the permission on $page', async ({ origin, granted }) => {
    const warnings = await visit(denying, origin, '127.0.0.1', granted);
    await expect.poll(warnings, EVENTUALLY).toMatch(/retrying/i);
    expect(await warnings()).not.toContain(PERMISSION);
  });
});
