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
  await shows(second, 'Another tab is the leader (page: /).');
  await first.evaluate(() => history.pushState(null, '', '/inbox?token=secret#secret'));
  await shows(second, '(page: /inbox)');

  await first.getByRole('button', { name: 'Hand over leadership', disabled: false }).press('Enter');
  await shows(second, 'This tab is the leader.');
  await shows(first, 'transferred');
  expect(await first.locator('button:focus').count()).toBe(1);
  expect(log.join('\n')).toContain('at / leads epoch');
  const inspection = await second.evaluate(() => JSON.stringify(app.sharedNodes()[0]?.inspect()));
  expect(inspection).toContain('"page":"/inbox"');
  expect(inspection + log).not.toContain('secret');
});

it('a follower requests a handover, which needs a panel in the leading tab', async () => {
  const first = await open();
  await shows(first, 'This tab is the leader.');
  const second = await open();
  await first.getByRole('button', { disabled: false }).waitFor();
  await second.getByRole('button', { disabled: false }).press('Enter');
  await shows(second, 'This tab is the leader.');
  await shows(first, 'Another tab is the leader');
  await second.evaluate(() => app.unmount());
  await first.getByRole('button', { disabled: false }).press('Enter');
  await shows(first, 'have this panel mounted');
});

it('A4: the panel shows why a leader handed over by itself', async () => {
  const first = await open();
  await shows(first, 'This tab is the leader.');
  const second = await open();
  await first.evaluate(() => {
    const [node] = app.sharedNodes();
    node?.features.add({ propose: () => ({ reason: 'hidden', targets: node.members }) });
  });
  await shows(second, 'This tab is the leader.');
  await shows(first, 'Automatic handovers');
  const id = await second.evaluate(() => app.sharedNodes()[0]?.id);
  await shows(first, `hidden to ${id}: succeeded`);
});

it('the panel sorts resources by name and key', async () => {
  const tab = await open();
  await tab.evaluate(() => app.unsubscribe());
  for (const key of ['cy', 'al', 'bo']) {
    await tab.evaluate((user) => void app.notes(user).subscribe(() => undefined), key);
    await shows(tab, `notes · ${key}`);
  }
  const titles = () => tab.getByRole('heading').allTextContents();
  await expect.poll(titles, EVENTUALLY).toEqual(['notes · al', 'notes · bo', 'notes · cy']);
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
