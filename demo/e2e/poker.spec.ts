import type { Page } from '@playwright/test';
import { expectAccessible } from './accessibility.ts';
import { expect, test } from './tabs.ts';

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const players = (page: Page) => page.locator('.players .name');
const saved = (page: Page) => expect(page.getByText('Nothing pending')).toBeVisible();
const connected = (page: Page) =>
  expect(page.locator('.status[data-status]')).not.toHaveAttribute('data-status', 'connecting');

async function submit(page: Page, label: string, text: string): Promise<void> {
  await page.getByLabel(label).fill(text);
  await page.keyboard.press('Enter');
}

test('a round of poker survives an outage, its host and a reload of everyone, and is accessible', async ({
  profiles,
  demo,
  room,
}) => {
  const contexts = [await profiles.newContext(), await profiles.newContext()] as const;
  const errors: Error[] = [];
  for (const context of contexts) context.on('weberror', (event) => errors.push(event.error()));
  const [ada, bob] = [await contexts[0].newPage(), await contexts[1].newPage()];
  await ada.goto(`http://localhost:${demo.port}/poker.html#${room}`);
  await ada.getByLabel('Your name').waitFor();
  await expectAccessible(ada);
  await submit(ada, 'Your name', 'Ada');
  await bob.goto(ada.url());
  await submit(bob, 'Your name', 'Bob');
  await click(ada, 'Start voting');
  await click(ada, '5');

  const secondTab = await contexts[0].newPage();
  await secondTab.goto(ada.url());
  await expect(secondTab.getByRole('button', { pressed: true })).toHaveText('5');
  await expect(players(secondTab)).toHaveText(['Ada', 'Bob']);
  await connected(secondTab);
  await secondTab.close();

  await click(bob, 'Go offline');
  await click(bob, '8');
  await submit(bob, 'New story', 'Written offline');
  await expect(bob.getByRole('button', { pressed: true })).toHaveText('8');
  await expect(bob.getByText('Saving 2…')).toBeVisible();
  await click(bob, 'Go back online');
  await expect(ada.getByText('Written offline')).toBeVisible();

  await click(bob, 'Close the host');
  await expect(bob.getByText('This tab is the host')).toBeVisible();
  await ada.getByRole('link', { name: 'Rejoin' }).click();
  await expect(ada.getByText('This tab is a guest')).toBeVisible();
  await connected(ada);
  await Promise.all([ada, bob].map(saved));
  await Promise.all([
    ada.waitForEvent('load'),
    bob.waitForEvent('load'),
    click(bob, 'Reload everyone'),
  ]);
  await expect(bob.getByRole('timer')).toBeVisible();
  await expectAccessible(bob);

  await click(bob, 'Reveal cards');
  await expect(ada.locator('.players .up')).toHaveText(['5', '8']);
  await ada.setViewportSize({ width: 390, height: 844 });
  await expectAccessible(ada);
  expect(await ada.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
  await click(ada, 'Accept 8 points');
  await expect(bob.getByText('8 points so far')).toBeVisible();
  expect(errors).toEqual([]);
  for (const context of contexts) await context.close();
});

test('a player is shown a call that a merge has rejected', async ({ profiles, demo, room }) => {
  const contexts = [await profiles.newContext(), await profiles.newContext()] as const;
  const visit = async (device: 0 | 1) => {
    const page = await contexts[device].newPage();
    await page.goto(`http://localhost:${demo.port}/poker.html#${room}`);
    return page;
  };
  // Each of them is alone in the room, and removes the same story.
  for (const device of [0, 1] as const) {
    const page = await visit(device);
    await page
      .getByRole('button', { name: /^Remove/ })
      .first()
      .click();
    if (device === 0) await submit(page, 'Your name', 'Ada');
    await saved(page);
    await page.close();
  }
  await connected(await visit(0));
  const bob = await visit(1);
  await expect(bob.getByRole('alert')).toContainText('One of your changes was undone');
  for (const context of contexts) await context.close();
});

test('a guest is told why it cannot reach a suspended host', async ({ profiles, demo, room }) => {
  const [host, guest] = [await profiles.newPage(), await profiles.newPage()];
  await host.goto(`http://localhost:${demo.port}/poker.html#${room}`);
  await submit(host, 'Your name', 'Ada');
  await saved(host);
  const session = await host.context().newCDPSession(host);
  await session.send('Debugger.enable');
  await session.send('Debugger.pause');
  await guest.goto(host.url());
  await expect(guest.getByText('Cannot reach 1 player')).toBeVisible();
  await expect(guest.getByText('or a network blocks WebRTC')).toBeVisible();
  await session.send('Debugger.disable');
  await expect(guest.getByText('Connected', { exact: true })).toBeVisible();
  await submit(guest, 'Your name', 'Christopher M');
  await expect(players(guest)).toHaveText(['Ada', 'Christopher M']);
  const name = players(guest).last();
  await expect.poll(() => name.evaluate((span) => span.scrollWidth - span.clientWidth)).toBe(0);
  await Promise.all([host.close(), guest.close()]);
});

test('everyone who opens the same link gets a seat', async ({ profiles, demo, room }) => {
  const ada = await profiles.newPage();
  await ada.goto(`http://localhost:${demo.port}/poker.html#${room}`);
  await submit(ada, 'Your name', '   ');
  await expect(ada.getByText('Your name cannot be blank.')).toBeVisible();
  await submit(ada, 'Your name', 'Ada');
  expect(await ada.getByLabel('Invitation link').inputValue()).toContain(`/poker.html#${room}`);

  const link = String(await ada.getByRole('link', { name: 'Add a player' }).getAttribute('href'));
  const [bob, cy] = [await ada.context().newPage(), await ada.context().newPage()];
  await bob.goto(link);
  await submit(bob, 'Your name', 'Bob');
  await cy.goto(link);
  await submit(cy, 'Your name', 'Cy');
  const di = await profiles.newPage();
  await di.goto(bob.url());
  await submit(di, 'Your name', 'Di');

  await bob.reload();
  await expect(bob.locator('.players li', { hasText: 'you' })).toContainText('Bob');
  await expect(players(ada)).toHaveText(['Ada', 'Bob', 'Cy', 'Di']);
  await profiles.close();
});

test('a double click is one action', async ({ profiles, demo, room }) => {
  const [ada, bob] = [await profiles.newPage(), await profiles.newPage()];
  const clickTwice = (name: string | RegExp) =>
    ada.getByRole('button', { name }).first().dblclick({ delay: 30 });
  await ada.goto(`http://localhost:${demo.port}/poker.html#${room}`);
  await ada.getByLabel('Your name').fill('Ada');
  await clickTwice('Take a seat');
  await bob.goto(ada.url());
  await submit(bob, 'Your name', 'Bob');

  await clickTwice('Start voting');
  await click(bob, '5');
  await expect(ada.getByRole('img', { name: 'Voted' })).toBeVisible();
  await clickTwice('Reveal cards');
  await clickTwice(/^Remove: Export/);
  await clickTwice('Go offline');
  await click(ada, 'Go back online');
  await saved(ada);
  await expect(bob.locator('.stories .title')).toHaveText([/passkey/, /Search/]);
  await expect(bob.locator('.players .up')).toHaveText(['5']);
  await profiles.close();
});

test('an estimate from an earlier round does not show in a new one', async ({
  profiles,
  demo,
  room,
}) => {
  const [ada, bob] = [await profiles.newPage(), await profiles.newPage()];
  await ada.goto(`http://localhost:${demo.port}/poker.html#${room}`);
  await submit(ada, 'Your name', 'Ada');
  await bob.goto(ada.url());
  await submit(bob, 'Your name', 'Bob');
  for (const name of ['Start voting', '5', 'Reveal cards']) await click(bob, name);
  await saved(bob);

  await click(bob, 'Go offline');
  await click(bob, 'Accept 5 points');
  await click(ada, 'Vote again');
  await click(bob, 'Go back online');
  await expect(bob.getByRole('alert')).toContainText(
    'are voting on "Sign in with a passkey" again',
  );
  for (const page of [ada, bob]) await expect(page.getByText('0 points so far')).toBeVisible();
  await profiles.close();
});
