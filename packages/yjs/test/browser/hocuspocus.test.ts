import type { Page } from 'playwright-core';
import { beforeEach, expect, it } from 'vitest';
import {
  EVENTUALLY,
  hang,
  setUpChromium,
} from '../../../../test-support/browsers/chromium-fixture.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import type { DoyenProvider } from '../../src/index.ts';
import { HocuspocusServer } from '../hocuspocus-server.ts';

declare const provider: DoyenProvider;
declare const loginDialog: HTMLDialogElement;

const ROOM = 'my-document';
const openTab = setUpChromium(new URL('app/hocuspocus-guide.ts', import.meta.url));
let server: HocuspocusServer;
beforeEach(async () => {
  server = await new HocuspocusServer().start();
  return () => server.stop();
});

/** Runs the guide's snippet in a new tab. Only the port differs. */
async function open(name: string, { token = 'valid', profile = 'default' } = {}): Promise<Page> {
  const tab = await openTab(profile);
  await tab.evaluate((value) => sessionStorage.setItem('token', value), token);
  const source = readSnippet('docs/guide/yjs.md', 'hocuspocusProvider')
    .replace(/^import .*$/gm, '')
    .replace('ws://localhost:1234', server.url);
  await tab.evaluate(`(async () => { ${source}\n globalThis.provider = provider; })()`);
  await tab.evaluate((value) => provider.awareness.setLocalState({ name: value }), name);
  return tab;
}

async function save(tab: Page, text: string): Promise<void> {
  await tab.evaluate((piece) => {
    provider.doc.getText('text').insert(0, piece);
    return provider.whenSynced();
  }, text);
  expect(server.text(ROOM).split(text)).toHaveLength(2);
}

async function expectCursors(tabs: readonly Page[], names: readonly string[]): Promise<void> {
  const read = () => [...provider.awareness.getStates().values()].map(({ name }) => name).sort();
  for (const tab of tabs) await expect.poll(() => tab.evaluate(read), EVENTUALLY).toEqual(names);
}

/** Opens a leader, a follower, and a client in another browser profile. */
async function openThree(): Promise<[Page, Page, Page]> {
  const leader = await open('leader');
  await save(leader, '<first>');
  const follower = await open('follower');
  const outsider = await open('outsider', { profile: 'outside' });
  await expectCursors([leader, follower, outsider], ['follower', 'leader', 'outsider']);
  expect(server.urls).toHaveLength(2);
  return [leader, follower, outsider];
}

async function crash(tab: Page): Promise<void> {
  const crashed = new Promise((resolve) => tab.once('crash', resolve));
  const session = await tab.context().newCDPSession(tab);
  // The tab dies before it can reply.
  void session.send('Page.crash').catch(() => undefined);
  await crashed;
}

it.each([
  ['closes', (tab: Page) => tab.close({ runBeforeUnload: true })],
  ['crashes', crash],
])('Y17: edits and cursors survive a leader that %s', async (_, lose) => {
  const [leader, follower, outsider] = await openThree();
  await lose(leader);
  await save(follower, '<after>');
  await expectCursors([follower, outsider], ['follower', 'outsider']);
  await expect.poll(() => server.open, EVENTUALLY).toBe(2);
});

it('Y17: a hung leader is replaced, and gives up its socket when it wakes', async () => {
  const [leader, follower, outsider] = await openThree();
  const wake = await hang(leader);
  await save(follower, '<during>');
  await wake();
  await save(leader, '<woken>');
  await expect.poll(() => server.open, EVENTUALLY).toBe(2);
  await expectCursors([leader, follower, outsider], ['follower', 'leader', 'outsider']);
});

it('Y14, Y15: every tab shows the login form, and logging in on a follower closes them all', async () => {
  const isAsking = (tab: Page) =>
    expect.poll(() => tab.evaluate(() => loginDialog.open), EVENTUALLY);
  const leader = await open('leader', { token: 'stale' });
  await isAsking(leader).toBe(true);
  const late = await open('late', { token: 'stale' });
  await isAsking(late).toBe(true);
  await late.evaluate(() => {
    sessionStorage.setItem('token', 'valid');
    loginDialog.dispatchEvent(new Event('login'));
  });
  for (const tab of [leader, late]) await isAsking(tab).toBe(false);
  await save(leader, '<logged in>');
  await expect.poll(() => server.open, EVENTUALLY).toBe(1);
});
