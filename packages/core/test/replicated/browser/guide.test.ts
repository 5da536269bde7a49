import { transform } from 'esbuild';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import {
  EVENTUALLY,
  setUpChromium,
  setUpSignaling,
} from '../../../../../test-support/browsers/chromium-fixture.ts';
import { readSnippet } from '../../../../../test-support/snippet.ts';

const openTab = setUpChromium(new URL('guide-app.ts', import.meta.url));
const signalingUrl = setUpSignaling();
const guide = (marker: string) => readSnippet('docs/guide/coordinator.md', marker);

/** Runs snippets as one script on a new device. The page provides their imports as globals. */
async function run(device: string, ...snippets: string[]): Promise<Page> {
  const source = snippets
    .join('\n')
    .replace(/^import .*|^export /gm, '')
    .replace('ws://127.0.0.1:8787/v1', signalingUrl());
  const { code } = await transform(source, { loader: 'ts' });
  const tab = await openTab(device);
  await tab.evaluate(`(async () => { ${code} })()`);
  return tab;
}

const lastOutput = (tab: Page) => expect.poll(() => tab.evaluate('app.output.at(-1)'), EVENTUALLY);

const GUIDE = [
  "document.body.innerHTML = '<input value=A1><button></button><output></output>';",
  guide('// room.ts'),
  guide('// main.ts'),
  "await document.querySelector('button').onclick();",
  'if (app.output.length === 0) app.output.push(output.value);',
];

test('a seat in the guide stays sold after its buyer has closed', async () => {
  const host = await run('host', ...GUIDE);
  await lastOutput(host).toEqual('Sold: A1');
  await lastOutput(await run('guest', ...GUIDE)).toBe('Error: Seat taken');
  await host.close();
  await lastOutput(await run('latecomer', ...GUIDE)).toBe('Error: Seat taken');
});

test("the guide's outbox is sent by a later leader", async () => {
  const outbox = ["const node = await app.joinTabs({ cluster: 'shop' });", guide('markSent')];
  const order = "await orders.actions.place({ id: '1', item: 'tea' });";
  const first = await run(
    'one',
    'const sendReceipt = () => new Promise(() => {});',
    ...outbox,
    order,
  );
  const second = await run('one', ...outbox, 'orders.subscribe(() => render(orders.value));');
  await first.close();
  await lastOutput(second).toEqual({ outbox: [] });
  expect(await second.evaluate('app.output')).toContainEqual({ id: '1', item: 'tea' });
});

test("the guide's progress bar fills while a guest downloads, and then disappears", async () => {
  const board = ["document.body.innerHTML = '<progress></progress>';", guide('// board.ts')];
  await run('artist', ...board, "await board.actions.add('x'.repeat(900_000));");
  const guest = await run(
    'viewer',
    "new MutationObserver(([{ target }]) => app.output.push(target.value)).observe(document.body, { subtree: true, attributeFilter: ['value'] });",
    ...board,
  );
  await expect.poll(() => guest.locator('progress').isHidden(), EVENTUALLY).toBe(true);
  const shown = await guest.evaluate<number[]>('app.output');
  expect([shown.some((value) => value > 0 && value < 1), shown.at(-1)]).toEqual([true, 1]);
});
