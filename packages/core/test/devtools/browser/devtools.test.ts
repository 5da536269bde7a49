import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import {
  EVENTUALLY,
  setUpChromium,
} from '../../../../../test-support/browsers/chromium-fixture.ts';
import type { App } from './app.ts';

declare const app: App;

const open = setUpChromium(new URL('app.ts', import.meta.url));
const panel = (tab: Page) => tab.getByRole('region', { name: 'Doyen devtools' });
const shows = (tab: Page, text: string) =>
  expect.poll(() => panel(tab).ariaSnapshot(), EVENTUALLY).toContain(text);

it('the panel names the leading page without its query or fragment, and hands over', async () => {
  const first = await open();
  await shows(first, 'No other member can lead.');
  const second = await open();
  const log: string[] = [];
  second.on('console', (message) => log.push(message.text()));
  await shows(second, 'at / leads epoch');
  await first.evaluate(() => history.pushState(null, '', '/inbox?token=secret#secret'));
  await shows(second, 'at /inbox leads epoch');
  expect(await second.getByRole('button').isDisabled()).toBe(true);

  await first.getByRole('button', { name: 'Hand over leadership', disabled: false }).press('Enter');
  await shows(second, 'This tab at / leads epoch');
  await shows(first, 'transferred');
  expect(await first.locator('button:focus').count()).toBe(1);
  expect(log.join('\n')).toContain('at / leads epoch');
  const inspection = await second.evaluate(() => JSON.stringify(app.sharedNodes()[0]?.inspect()));
  expect(inspection).toContain('"page":"/inbox"');
  expect(inspection + log).not.toContain('secret');
});

it('the panel follows resources as they open and close, until it is unmounted', async () => {
  const tab = await open();
  await shows(tab, 'notes · <b>ada</b>');
  await tab.evaluate(() => app.unsubscribe());
  await shows(tab, 'Nothing is open.');
  expect(await tab.getByRole('heading').count()).toBe(0);
  await tab.evaluate(() => void app.notes('bob').api.save());
  await shows(tab, 'notes.save() sent');
  await shows(tab, 'notes opened');
  await tab.evaluate(() => app.unmount());
  expect(await panel(tab).count()).toBe(0);
});
