// Runs the feed guide's orders against a server whose orders change.
import { chromium } from 'playwright-core';
import { afterAll, it, type TestContext } from 'vitest';
import { headlessOptions } from '../../test-support/browsers/chromium-options.mjs';
import { PATIENTLY } from '../common/tabs.ts';
import { inReact, ORDERS } from './feed-recipes.ts';
import { serveOrders } from './feed-servers.ts';
import { RecipeRun } from './recipe-run.ts';

const browser = await chromium.launch(headlessOptions());
afterAll(() => browser.close());

function start(test: TestContext, toOrder: Parameters<typeof serveOrders>[1]) {
  const recipe = inReact(ORDERS, 'Orders', 'user="ada"');
  const createBackend: typeof recipe.createBackend = (room) => serveOrders(room, toOrder);
  return RecipeRun.start({ ...recipe, createBackend }, { browser, test });
}

it('H21: an order changes in every tab, right after a load and during an outage', async (test) => {
  const run = await start(test, ({ seq, text }) => ({ id: 1, seq, item: `state ${text}` }));
  run.server.post();
  const tabs = await run.open(2);
  async function expectItem(item: string) {
    for (const tab of tabs) {
      await test.expect.poll(() => tab.locator('li').allTextContents(), PATIENTLY).toEqual([item]);
    }
  }
  await expectItem('state 1');

  run.server.post();
  await expectItem('state 2');

  await run.server.stop();
  run.server.post(2);
  run.server.start();
  await expectItem('state 4');
});

it('H21a: a server that does not number its changes causes an error', async (test) => {
  const run = await start(test, ({ text }) => ({ id: 1, item: text }));
  run.server.post();
  const [tab] = await run.open(1);
  await tab.waitForSelector('ul[aria-busy=false]');

  run.server.post();
  await test.expect.poll(() => tab.evaluate('log.join()'), PATIENTLY).toContain('seq');
});
