import { startDemo } from '../server.mjs';
import { expectAccessible } from './accessibility.ts';
import { EditorTab } from './editor-tab.ts';
import { expect, test } from './tabs.ts';

test('Y31, Y36, M7: typing goes on through both buttons, and no text is lost', async ({
  tabs,
  demo,
}) => {
  tabs.expectedErrors = /WebSocket connection to/;
  const tab = await EditorTab.open(tabs, `http://localhost:${demo.port}`);
  const { page } = tab;
  await expect(tab.pane('Ada')).toContainText('holds the socket');
  await expect(tab.cursors('Ada')).toHaveText(['Leo']);
  await expect(tab.cursors('Leo')).toHaveText(['Ada']);
  await expectAccessible(page, page.frames());

  // The focus moves to Leo, whom the second click leaves open.
  const frame = page.frames()[1];
  await tab.type('Ada', '01');
  await tab.button('Close the leader').dblclick();
  await page.keyboard.type('23');
  expect(frame?.isDetached()).toBe(true);
  await expect(tab.pane('Leo')).toContainText('holds the socket');
  await expect(page.getByRole('status')).toContainText('Leo took over from Ada.');
  await expect(tab.cursors('Ada')).toHaveText(['Leo']);

  // Leo closes with edits that neither Ada nor the server has.
  await tab.button('Restart the server').dblclick();
  await expect(tab.pane('Leo')).toContainText('offline');
  await page.keyboard.type('45');
  await tab.button('Close the leader').click();
  await page.keyboard.type('67');

  await tab.expectSettled('01234567');
  await expect(tab.pane('Ada')).toContainText('holds the socket');
  await expect(tab.cursors('Ada')).toHaveText(['Leo']);
  await expect(tab.cursors('Leo')).toHaveText(['Ada']);
});

test('an editor that closes while the whole demo is down returns with its text, even without WebRTC', async ({
  tabs,
  context,
}) => {
  tabs.expectedErrors = /WebSocket connection to|Failed to load|could not open/;
  await context.addInitScript(() => Reflect.deleteProperty(globalThis, 'RTCPeerConnection'));
  const first = await startDemo({ port: 0 });
  const tab = await EditorTab.open(tabs, `http://localhost:${first.port}`, context);
  const { page } = tab;
  await expect(tab.cursors('Ada')).toHaveText(['Leo']);
  await expect(page.locator('#problem')).toContainText('WebRTC is turned off');

  await first.close();
  await expect(page.getByRole('status')).toContainText('server is gone');
  await tab.area('Ada').press('ControlOrMeta+a');
  await page.keyboard.type('01');
  const failed = page.waitForEvent('console', (message) => /could not open/.test(message.text()));
  await tab.button('Close the leader').click();
  await tab.button('Restart the server').click({ force: true });

  // Not even a request from another tab closes the last editor.
  await page.evaluate(() => {
    doyenText.editors[0]?.node.channel('close').dispatchEvent(new Event('message'));
  });
  await failed;
  await page.keyboard.type('23');

  const second = await startDemo({ port: first.port });
  await tab.expectSettled('0123', '');

  // After this reload, only the saved copies have the text.
  second.sync.stop();
  await page.reload();
  for (const name of ['Ada', 'Leo']) await expect(tab.area(name)).toHaveText(/^(0123|2301)$/);
  await page.close();
  await second.close();
});

test('Y31, Y39, M5: closing the leader’s browser moves the socket and loses no edits', async ({
  tabs,
  demo,
  playwright,
  launchOptions,
}) => {
  tabs.expectedErrors = /WebSocket is closed before the connection is established/;
  const browser = await playwright.chromium.launch(launchOptions);
  const near = await EditorTab.open(
    tabs,
    `http://localhost:${demo.port}`,
    await browser.newContext(),
  );
  await expect(near.cursors('Ada')).toHaveText(['Leo']);
  await near.type('Ada', '01');

  // The second browser uses another name for the host, as a phone on the same network would.
  const far = await EditorTab.open(tabs, `http://127.0.0.1:${demo.port}`);
  await expect(far.page.locator('#others')).toContainText('Ada holds the socket');
  await far.expectSettled('01');
  const statuses = await far.watchStatuses();

  // The button also closes a leader in another browser.
  await far.button('Close the leader').click();
  await expect(far.page.locator('#others')).toContainText('Leo holds the socket');

  const closed = browser.close();
  await far.type('Mia', '23');
  await far.type('Sam', '45');
  await closed;

  await expect(far.page.locator('.window[data-role=leader]')).toContainText('holds the socket');
  await far.expectSettled('012345');
  expect(await statuses()).toEqual([]);
});

test('both editors agree with the document after a client has inserted CRLF', async ({
  tabs,
  demo,
}) => {
  const tab = await EditorTab.open(tabs, `http://localhost:${demo.port}`);
  await tab.expectSettled('');
  const texts = () =>
    tab.page.evaluate(() =>
      doyenText.editors.flatMap(({ view, provider }) => [
        view.state.doc.toString(),
        provider.doc.getText('text').toString(),
      ]),
    );
  const [sample] = await texts();

  await tab.page.evaluate(() =>
    doyenText.editors[0]?.provider.doc.getText('text').insert(0, 'a\r\nb\r\n'),
  );
  await tab.area('Leo').press('ControlOrMeta+End');
  await tab.type('Leo', '1');
  await expect.poll(texts).toEqual(Array(4).fill(`a\r\nb\r\n${sample}1`));
});
