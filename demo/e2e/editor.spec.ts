import { docs } from '@y/websocket-server/utils';
import { expectAccessible } from './accessibility.ts';
import { expect, splitEditors, test } from './browsers.ts';
import type { EditorTab } from './editor-tab.ts';
import { agree } from './tabs.ts';

/** Each tab types distinct letters, so a duplicated edit is detectable. */
const LETTERS = ['abcdefgh', 'ijklmnop', 'qrstuvwx'];

test('Y31, Y36, Y39, M7: closing the leader’s tab removes its cursor, moves the socket, and loses no edits', async ({
  browsers,
  demo,
  room,
}) => {
  const { tabs } = await browsers.openPair();
  await expectOneSocket(tabs, () => demo.sync.sockets(room));
  const { epoch } = await agree(tabs);
  const { leader, others } = await splitEditors(tabs);
  const expectStillConnected = await watchStatuses(others);
  const name = await leader.name();
  await leader.type('XYZ');
  for (const tab of others) await expect.poll(() => tab.cursors()).toEqual([name]);
  await leader.type('0');
  const closed = leader.page.close();
  const letters = await typeInAll(others);
  await closed;

  expect((await agree(others)).epoch).toBeGreaterThan(epoch);
  await expectOneSocket(others, () => demo.sync.sockets(room));
  await expectLetters(others, room, `XYZ0${letters}`);
  await expectAllCursors(others);
  await expectStillConnected();
});

test('Y31, M5: closing the leader’s browser moves the socket and loses no edits', async ({
  browsers,
  demo,
  room,
}) => {
  const { tabs, first, second } = await browsers.openPair();
  const { epoch } = await agree(tabs);
  const { leader } = await splitEditors(tabs);
  expect(first).toContain(leader);
  await leader.type('XYZ');
  await expectLetters(tabs, room, 'XYZ');
  const expectStillConnected = await watchStatuses(second);
  const closed = leader.page.context().browser()?.close();
  const letters = await typeInAll(second);
  await closed;

  await expectFailover(second, epoch);
  await expectOneSocket(second, () => demo.sync.sockets(room));
  await expectLetters(second, room, `XYZ${letters}`);
  await expectStillConnected();
});

test('tabs report a server outage, and upload their edits afterward', async ({
  browsers,
  demo,
  room,
}) => {
  browsers.expectedErrors = /WebSocket connection to|Failed to load resource/;
  const context = await browsers.launch();
  const tabs = [await browsers.open(context), await browsers.open(context)];
  await agree(tabs);
  await expectOneSocket(tabs, () => demo.sync.sockets(room));
  demo.sync.stop();
  for (const { page } of tabs) {
    await expect(page.locator('#hint')).toContainText('The server is not responding');
    await expect(page.locator('#sockets')).toHaveText('?');
    await expect(page.locator('#role')).toHaveText('offline');
    await expect(page.locator('#synced')).toHaveText('not synced');
  }
  const letters = await typeInAll(tabs);

  demo.sync.start();
  await expectOneSocket(tabs, () => demo.sync.sockets(room));
  await expectLetters(tabs, room, letters);
  for (const tab of tabs) await tab.page.close();
  await expectLetters([await browsers.open(context)], room, letters);
});

test('browsers that cannot reach each other sync through the server and show two sockets', async ({
  browsers,
  demo,
  room,
}) => {
  const context = await browsers.launch();
  await context.addInitScript(() => Reflect.deleteProperty(globalThis, 'RTCPeerConnection'));
  const near = await browsers.open(await browsers.launch());
  await expectOneSocket([near], () => demo.sync.sockets(room));
  const far = await browsers.open(context);
  await expect(far.page.locator('#problem')).toContainText('WebRTC is turned off');
  for (const tab of [near, far]) {
    await expect.poll(() => tab.sockets()).toBe('2');
    await expect(tab.page.locator('#hint')).toContainText('cannot reach each other');
  }
  await near.type('abc');
  await far.type('def');
  await expectLetters([near, far], room, 'abcdef');
  await expectAccessible(far.page);
});

test('Y38: a tab whose node has left keeps syncing on a socket of its own', async ({
  browsers,
  demo,
  room,
}) => {
  browsers.expectedErrors = /uses a WebSocket of its own, because its node has left/;
  const context = await browsers.launch();
  const tabs = [await browsers.open(context), await browsers.open(context)];
  await agree(tabs);
  await expectOneSocket(tabs, () => demo.sync.sockets(room));
  const { leader } = await splitEditors(tabs);
  await leader.page.evaluate(() => globalThis.doyen?.leave());
  await expect(leader.page.locator('#hint')).toContainText('a socket of its own');
  await expectLetters(tabs, room, await typeInAll(tabs));
  await expect.poll(() => demo.sync.sockets(room)).toBe(2);
});

/** Types in all tabs concurrently, and returns the letters. */
async function typeInAll(tabs: readonly EditorTab[]): Promise<string> {
  await Promise.all(tabs.map((tab, at) => tab.type(LETTERS[at] ?? '')));
  return LETTERS.slice(0, tabs.length).join('');
}

/** Returns a function that asserts that no provider has reported a status since (Y31a). */
async function watchStatuses(tabs: readonly EditorTab[]): Promise<() => Promise<void>> {
  const watches = await Promise.all(tabs.map((tab) => tab.watchStatuses()));
  return async () => {
    for (const statuses of watches) expect(await statuses()).toEqual([]);
  };
}

/** `agree()` would also wait for unresponsive members to be removed, which takes 20 s. */
async function expectFailover(tabs: readonly EditorTab[], epoch: number): Promise<void> {
  for (const tab of tabs) {
    await expect.poll(async () => (await tab.leadership()).epoch).toBeGreaterThan(epoch);
  }
}

/** Asserts that each tab shows the cursor of every other tab exactly once. */
async function expectAllCursors(tabs: readonly EditorTab[]): Promise<void> {
  const names = await Promise.all(tabs.map((tab) => tab.name()));
  for (const [at, tab] of tabs.entries()) {
    const seen = names.filter((_, other) => other !== at);
    await expect.poll(async () => (await tab.cursors()).sort()).toEqual(seen.sort());
  }
}

/** Checks both the server's count and the count on every page. */
async function expectOneSocket(tabs: readonly EditorTab[], count: () => number): Promise<void> {
  // Otherwise, the count could be 1 only because the other tabs have yet to connect.
  for (const tab of tabs) await expect.poll(() => tab.isSynced()).toBe(true);
  await expect.poll(count).toBe(1);
  for (const tab of tabs) await expect.poll(() => tab.sockets()).toBe('1');
}

/** Asserts that all replicas and the server's document contain each letter exactly once. */
async function expectLetters(
  tabs: readonly EditorTab[],
  room: string,
  letters: string,
): Promise<void> {
  const sort = (text: string) => [...text].sort().join('');
  await expectSameText(tabs, (text) => sort(text) === sort(letters));
  await expect.poll(() => sort(String(docs.get(room)?.getText('text')))).toBe(sort(letters));
  for (const tab of tabs) await expect.poll(() => tab.isSynced()).toBe(true);
}

/** Checks both the replicas and the rendered text. */
async function expectSameText(
  tabs: readonly EditorTab[],
  isExpected: (text: string) => boolean,
): Promise<void> {
  await expect(async () => {
    const texts = await Promise.all(tabs.map((tab) => tab.text()));
    expect(texts.filter((text) => !isExpected(text))).toEqual([]);
    expect(new Set(texts).size).toBe(1);
    const shown = await Promise.all(tabs.map(async (tab) => (await tab.lines()).join('\n')));
    expect(new Set(shown)).toEqual(new Set(texts));
  }).toPass({ timeout: 40_000, intervals: [50, 100, 200] });
}
