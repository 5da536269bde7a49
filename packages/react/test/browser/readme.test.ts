import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocketServer } from 'ws';
import {
  EVENTUALLY,
  hang,
  setUpChromium,
} from '../../../../test-support/browsers/chromium-fixture.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import type { App } from './app/blank.ts';

declare const app: App;

async function bundle(source: string, component: string): Promise<string> {
  const contents = `${source}
    import { StrictMode } from 'react';
    import { createRoot } from 'react-dom/client';
    createRoot(document.body).render(<StrictMode><${component} /></StrictMode>);`;
  const { outputFiles } = await build({
    stdin: { contents, loader: 'tsx', resolveDir: fileURLToPath(new URL('.', import.meta.url)) },
    bundle: true,
    write: false,
    format: 'esm',
    jsx: 'automatic',
    conditions: ['doyen-source'],
  });
  return outputFiles[0]?.text ?? '';
}

/** A counter reveals a new leader that starts from a stale value. */
const ORDERS = `
import { useLeader, useNode, useService } from '@doyen/react';
import { state } from '../../../core/src/features/service/state.ts';
import { useSyncExternalStore } from 'react';

function Orders() {
  const node = useNode('orders');
  const place = useLeader(node)?.link === 'self' ? 'here' : 'elsewhere';
  const shared = node && state(node, 'count', 0);
  const count = useSyncExternalStore(shared?.subscribe ?? (() => () => undefined), () => shared?.value ?? 0, () => 0);
  const orders = useService(node, 'orders', (term) => ({
    add: () => shared?.set(term, shared.value + 1),
  }));
  return <button onClick={() => orders?.add()}>{count} orders, kept {place}</button>;
}`;
const orders = await bundle(ORDERS, 'Orders');

const openTab = setUpChromium(new URL('app/blank.ts', import.meta.url));

const mount = (tab: Page, script = orders) => tab.evaluate((code) => app.run(code), script);
const click = (tab: Page) => tab.locator('button').dispatchEvent('click');
const shows = (tab: Page, text: RegExp) =>
  expect.poll(() => tab.locator('button').textContent(), EVENTUALLY).toMatch(text);

test('the README component shares one socket and reconnects when the leader closes', async () => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  await once(server, 'listening');
  let latest = 10;
  server.on('connection', (socket) => {
    socket.send(latest);
    socket.on('message', () => socket.send(++latest));
  });
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const snippet = readSnippet('packages/react/README.md', 'function Price');
  const script = await bundle(snippet.replace('wss://example.com', url), 'Price');
  const [first, second] = [await openTab(), await openTab()];
  for (const tab of [first, second]) {
    await mount(tab, script);
    await shows(tab, /^Buy at 10$/);
  }
  await click(second);
  for (const tab of [first, second]) await shows(tab, /^Buy at 11$/);
  expect(server.clients.size).toBe(1);
  latest = 20;
  await first.close();
  await shows(second, /^Buy at 20$/);
});

test('L9: a component shares its count and keeps it when the leader closes', async () => {
  const [first, second] = [await openTab(), await openTab()];
  await mount(first);
  await shows(first, /^0 orders, kept here/);
  await click(first);
  await mount(second);
  await shows(second, /^1 orders, kept elsewhere/);
  await click(second);
  for (const tab of [first, second]) await shows(tab, /^2 orders/);
  await first.close();
  await shows(second, /^2 orders, kept here/);
  await click(second);
  await shows(second, /^3 orders/);
});

test('L9: a component counts from 50 to 51 when a new tab replaces a busy one', async () => {
  const [first, second] = [await openTab(), await openTab()];
  await mount(first);
  await shows(first, /kept here/);
  await first.locator('button').evaluate((button: HTMLElement) => {
    for (let clicks = 0; clicks < 50; clicks += 1) button.click();
  });
  await shows(first, /^50 orders/);
  const unblock = await hang(first);
  const busy = sleep(6000);
  await mount(second);
  await shows(second, /kept here/);
  await click(second);
  await busy.then(unblock);
  for (const tab of [first, second]) await shows(tab, /^51 orders/);
});
