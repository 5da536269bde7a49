import { delayInput } from '../../test-support/browsers/delay-input.ts';
import { SAMPLES } from '../backend/samples.mjs';
import { startDemo } from '../server.mjs';
import { expectAccessible } from './accessibility.ts';
import { EditorTab } from './editor-tab.ts';
import { expect, test } from './tabs.ts';

const PICNIC = SAMPLES.Picnic.length;

test('Y70, Y71a, Y72: the next leader uploads an offline edit to a note that no editor has open', async ({
  tabs,
  demo,
}) => {
  tabs.expectedErrors = /WebSocket connection to/;
  const tab = await EditorTab.open(tabs, `http://localhost:${demo.port}`);
  const { page } = tab;
  await expect(tab.news).toContainText('Ada leads, and holds the socket.');

  await tab.button('Go offline').dblclick();
  await expect(page.locator('#socket-count')).toHaveText('0');
  await tab.type('Ada', '01');
  await expect(tab.area('Leo')).toContainText('01');
  await expect(tab.news).toContainText('Now close Picnic in every editor.');
  await tab.closeNote('Ada', 'Leo');
  await expect(tab.listed('Leo', 'Picnic')).toBeFocused();
  await expect(tab.listed('Leo', 'Picnic')).toHaveText('Picnic not uploaded');
  await expectAccessible(page);

  // A note that was never opened is on this device too.
  await tab.listed('Leo', 'Books').click();
  await expect(tab.area('Leo')).toContainText('Moby-Dick');
  await expect(tab.area('Leo')).toBeFocused();
  await tab.closeNote('Leo');

  // After this reload, only the disk has the edit.
  await page.reload();
  await expect(tab.news).toContainText('Offline. Picnic is not uploaded. Now go online');
  await tab.button('Close the leader').click();
  await expect(tab.pane('Leo')).toHaveAttribute('data-role', 'leader');
  await expect(tab.news).toContainText('Leo took over from Ada. Offline. Picnic is not uploaded.');
  await tab.expectStored('Picnic', PICNIC);

  await tab.button('Go online').click();
  await expect(tab.news).toHaveText('Leo uploaded Picnic. No editor had it open.');
  await tab.expectStored('Picnic', PICNIC + 2);
  await expect(tab.listed('Leo', 'Picnic')).toHaveText('Picnic uploaded');
  await expect(page.locator('#socket-count')).toHaveText('0');

  // A server that has forgotten a closed note gets it again.
  await tab.button('Restart the server').click();
  await tab.expectStored('Picnic', PICNIC);
  await tab.expectStored('Picnic', PICNIC + 2);
});

test('Y71a, Y75: typing goes on through a failover and a restart, and no text is lost', async ({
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

  // The focus and the cursor move to Leo, whom the second click leaves open.
  const frame = page.frames()[1];
  await tab.type('Ada', '01');
  await expect(tab.area('Leo')).toContainText('01');
  await tab.button('Close the leader').dblclick();
  await page.keyboard.type('23');
  await expect.poll(async () => (await tab.texts()).at(-1)).toContain('0123');
  expect(frame?.isDetached()).toBe(true);
  await expect(tab.pane('Leo')).toContainText('holds the socket');
  await expect(tab.news).toContainText('Leo took over from Ada.');
  await expect(tab.cursors('Ada')).toHaveText(['Leo']);

  // Leo closes with edits that neither Ada nor the server has.
  await tab.button('Restart the server').dblclick();
  await expect(tab.pane('Leo')).toContainText('not connected');
  await page.keyboard.type('45');
  await tab.button('Close the leader').click();
  await page.keyboard.type('67');

  await tab.expectSettled('01234567');
  await expect(tab.pane('Ada')).toContainText('holds the socket');
  await expect(tab.cursors('Ada')).toHaveText(['Leo']);
  await expect(tab.cursors('Leo')).toHaveText(['Ada']);
});

test('an editor that closes while the whole demo is down returns with its text', async ({
  tabs,
}) => {
  tabs.expectedErrors = /WebSocket connection to|Failed to load|could not open/;
  const first = await startDemo({ port: 0 });
  const tab = await EditorTab.open(tabs, `http://localhost:${first.port}`);
  const { page } = tab;
  await expect(tab.cursors('Ada')).toHaveText(['Leo']);

  await first.close();
  await expect(tab.news).toContainText('server is gone');
  await tab.area('Ada').press('ControlOrMeta+a');
  await page.keyboard.type('01');
  await expect.poll(() => tab.texts()).toEqual(['01', '01']);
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
  await tab.expectSettled('0123', { sample: '' });

  // After this reload, only the saved copies have the text.
  second.sync.stop();
  await page.reload();
  await expect(page.locator('.length')).toHaveText(['4 characters', '4 characters']);
  expect(await tab.texts()).toEqual(Array(2).fill('0123'));
  await page.close();
  await second.close();
});

test('Y70, Y71: a browser’s tabs share a leader and go offline together, unlike another browser', async ({
  tabs,
  demo,
}) => {
  tabs.expectedErrors = /WebSocket is closed before the connection is established/;
  const origin = `http://localhost:${demo.port}`;
  const first = await EditorTab.open(tabs, origin);
  const second = await EditorTab.open(tabs, origin, first.page.context());
  await expect(second.page.locator('#others')).toContainText('Ada (Picnic) holds the socket');
  await second.expectSettled('');
  const far = await EditorTab.open(tabs, origin);

  await second.button('Go offline').click();
  await expect(first.news).toContainText('You are offline.');
  await far.type('Ada', '01');
  await far.expectSettled('01');
  await second.type('Mia', '23');
  await expect(first.area('Leo')).toContainText('23');
  await expect(first.area('Leo')).not.toContainText('01');

  // The button also closes a leader in another tab.
  await second.button('Close the leader').click();
  await expect(first.pane('Ada')).toHaveAttribute('data-role', 'closed');
  await first.page.close();

  await second.button('Go online').click();
  for (const tab of [second, far]) await tab.expectSettled('0123', { browsers: 2 });
});

test('both editors agree with the document after a client has inserted CRLF', async ({
  tabs,
  demo,
}) => {
  const tab = await EditorTab.open(tabs, `http://localhost:${demo.port}`);
  await tab.expectSettled('');
  const texts = () =>
    tab.page.evaluate(() =>
      doyenText.editors.flatMap(({ view, note }) => [
        view?.state.doc.toString(),
        note?.document.doc.getText('text').toString(),
      ]),
    );
  const [sample] = await texts();

  await tab.page.evaluate(() =>
    doyenText.editors[0]?.note?.document.doc.getText('text').insert(0, 'a\r\nb\r\n'),
  );
  await tab.area('Leo').press('ControlOrMeta+End');
  await tab.type('Leo', '1');
  await expect.poll(texts).toEqual(Array(4).fill(`a\r\nb\r\n${sample}1`));
});

test('typing over several lines on a slow device adds no cursor’s label to the note', async ({
  tabs,
  demo,
}) => {
  const tab = await EditorTab.open(tabs, `http://localhost:${demo.port}`);
  await expect(tab.cursors('Ada')).toHaveText(['Leo']);
  await tab.area('Ada').evaluate(delayInput);

  await tab.area('Ada').press('ControlOrMeta+a');
  await tab.page.keyboard.type('01');
  await tab.expectSettled('01', { sample: '' });
});
