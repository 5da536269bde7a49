import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createSecret } from '@doyen/webrtc';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import * as Y from 'yjs';
import { closeDatabases } from '../../../test-support/browsers/close-databases.ts';
import { delayInput } from '../../../test-support/browsers/delay-input.ts';
import { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { readSnippet } from '../../../test-support/snippet.mjs';
import { buildPages } from '../../common/serve.mjs';
import { PATIENTLY } from '../../common/tabs.ts';
import { Person } from './person.ts';
import { Server } from './server.ts';

const SAVED = { status: 'Saved' };
const UNSAVED = { status: 'Not saved (save-failed)' };

const browser = new DiskProfiles();
let server: Server;

beforeAll(() => buildPages('yjs-editor'));
afterAll(() => browser.close());
beforeEach(async () => {
  server = await Server.start();
  return () => server.close();
});

/** Opens a new document for Ada, who coordinates, and then for Bob. */
async function meet() {
  const ada = await Person.open(browser, server.origin, 'Ada');
  await ada.sees({ ...SAVED, people: ['Ada · leader'] });
  const bob = await Person.open(browser, ada.link, 'Bob');
  for (const person of [ada, bob]) {
    await person.sees({ ...SAVED, text: 'Untitled\n', people: ['Ada · leader', 'Bob'] });
  }
  return { ada, bob };
}

const untilStored = (text: string) => expect.poll(() => server.texts, PATIENTLY).toEqual([text]);

test('the leader saves for everyone, and its successor after a crash', async () => {
  const { ada, bob } = await meet();
  await bob.type('Hello');
  await ada.sees({ ...SAVED, text: 'Untitled\nHello', cursors: ['Bob'] });
  await bob.sees(SAVED);
  expect([server.texts, bob.requestTimes.length]).toEqual([['Untitled\nHello'], 1]);

  await ada.crash();
  await bob.type('!');
  await bob.sees({ ...SAVED, people: ['Bob · leader'] });
  expect(server.texts).toEqual(['Untitled\nHello!']);
});

test('no URL that a page requests opens the document', async () => {
  const ada = await Person.open(browser, server.origin, 'Ada');
  await ada.sees(SAVED);
  const saving = ada.page.waitForRequest((request) => request.method() === 'POST');
  await ada.type('Private');
  await untilStored('Untitled\nPrivate');

  const request = await saving;
  expect(request.url()).toBe(`${server.origin}/documents`);
  const headers = { 'content-type': 'application/octet-stream' };
  const body = new Uint8Array(request.postDataBuffer() ?? []);
  expect((await fetch(request.url(), { method: 'POST', headers, body })).status).toBe(401);
});

/** Puts a document on the server's disk, and returns its link. */
function storeDocument(text: string): string {
  const secret = createSecret();
  const doc = new Y.Doc();
  doc.getText('text').insert(0, text);
  mkdirSync(server.documents);
  const name = createHash('sha256').update(`pad/${secret}`).digest('hex');
  writeFileSync(path.join(server.documents, name), Y.encodeStateAsUpdate(doc));
  return `${server.origin}/#room=${secret}`;
}

test('a link opens the file that is named after a hash of its secret', async () => {
  const ada = await Person.open(browser, storeDocument('Stored earlier'), 'Ada');
  await ada.sees({ ...SAVED, text: 'Stored earlier' });
  await ada.type('!');
  await untilStored('Stored earlier!');
});

test('editors and file agree on a text with CRLF and CR, and a paste adds neither', async () => {
  const text = 'Agenda\r\nBudget\rPlan\r\nHiring';
  const ada = await Person.open(browser, storeDocument(text), 'Ada');
  const bob = await Person.open(browser, ada.link, 'Bob');
  async function untilAllHave(expected: string): Promise<void> {
    await untilStored(expected);
    for (const person of [ada, bob]) await person.sees({ ...SAVED, text: expected });
  }
  for (const person of [ada, bob]) await person.sees(SAVED);

  await ada.type('!');
  await untilAllHave(`${text}!`);
  await bob.type('?');
  await untilAllHave(`${text}!?`);

  await bob.paste('\r\nOne\rTwo');
  await untilAllHave(`${text}!?\nOne\nTwo`);

  await ada.press('ControlOrMeta+Home');
  await ada.press('End');
  await ada.page.keyboard.type('s:');
  await untilAllHave(`${text.replace('Agenda', 'Agendas:')}!?\nOne\nTwo`);

  for (const key of ['ArrowRight', 'Backspace']) await ada.press(key);
  await untilAllHave(`${text.replace('Agenda\r\n', 'Agendas:')}!?\nOne\nTwo`);
});

test('typing over several lines on a slow device adds no cursor’s label to the text', async () => {
  const { ada, bob } = await meet();
  await bob.type('Hello');
  await ada.sees({ text: 'Untitled\nHello', cursors: ['Bob'] });
  await ada.page.evaluate(delayInput);

  await ada.press('ControlOrMeta+a');
  await ada.page.keyboard.type('Hi');
  await untilStored('Hi');
  for (const person of [ada, bob]) await person.sees({ ...SAVED, text: 'Hi' });
});

/** The changelog's route for pages that still put the id in the URL. */
const OLD_ROUTE = readSnippet('CHANGELOG.md', 'request.params[0]');

test('during a deploy, a page with the id in its URL saves beside a new one', async () => {
  await server.close();
  server = await Server.start((source) =>
    source.replace('app.post(', (route) => OLD_ROUTE + route),
  );
  const { ada, bob } = await meet();
  await ada.page.addScriptTag({
    content: `const send = fetch;
      fetch = (url, { headers: { authorization, ...headers }, ...init }) =>
        send(url + '/' + authorization.slice('Bearer '.length), { ...init, headers });`,
  });

  const saving = ada.page.waitForResponse(/documents\/[0-9a-f]{64}$/);
  await ada.type('Old');
  expect((await saving).status()).toBe(200);
  await bob.sees({ text: 'Untitled\nOld' });
  await bob.type(' and new');
  await untilStored('Untitled\nOld and new');
});

test('the last person’s text is saved as they close, and a later visitor gets it', async () => {
  const { ada, bob } = await meet();
  // This leaves only the request that a closing page sends.
  await ada.page.addScriptTag({
    content: `const send = fetch;
      fetch = (url, init) => (init.keepalive ? send(url, init) : new Promise(() => {}));`,
  });
  await ada.type('Bye');
  await bob.sees({ text: 'Untitled\nBye' });
  await bob.page.goto('about:blank');
  await untilStored('Untitled\nBye');

  await ada.sees({ people: ['Ada · leader'] });
  await ada.type('!');
  await ada.page.close({ runBeforeUnload: true });
  await untilStored('Untitled\nBye!');
  expect([bob.warningCount, ada.warningCount]).toEqual([0, 1]);

  const eve = await Person.open(browser, ada.link, 'Eve');
  await eve.sees({ ...SAVED, text: 'Untitled\nBye!' });
  await eve.press('ControlOrMeta+z');
  await eve.sees({ text: 'Untitled\nBye!' });
});

test('a guest whom nobody can reach saves alone, and overwrites nothing', async () => {
  const ada = await Person.open(browser, server.origin, 'Ada');
  await ada.sees(SAVED);
  const eve = await Person.open(browser, ada.link, 'Eve', { isReachable: false });
  await eve.sees(SAVED);

  await ada.type('a');
  await untilStored('Untitled\na');
  await eve.press('ControlOrMeta+Home');
  await eve.page.keyboard.type('e');
  await ada.sees({ ...SAVED, text: 'eUntitled\na', people: ['Ada · leader'] });
  await eve.sees({ ...SAVED, text: 'eUntitled\na', people: ['Eve · leader'] });
});

test('an outage shows as an error, and Backspace alone is saved after it', async () => {
  const { ada, bob } = await meet();
  await server.kill();
  await bob.press('ControlOrMeta+End');
  await bob.press('Backspace');
  for (const person of [ada, bob]) await person.sees({ ...UNSAVED, text: 'Untitled' });

  await server.resume();
  for (const person of [ada, bob]) await person.sees(SAVED);
  expect(server.texts).toEqual(['Untitled']);
});

test('a page whose storage is blocked still saves, and takes no login page for a receipt', async () => {
  const ada = await Person.open(browser, server.origin, 'Ada');
  await ada.sees(SAVED);
  await ada.page.addInitScript(() => {
    const deny = () => {
      throw new DOMException('Access is denied.', 'SecurityError');
    };
    IDBFactory.prototype.open = deny;
    Object.defineProperty(globalThis, 'localStorage', { get: deny });
  });
  await ada.page.reload();
  await ada.sees({ ...SAVED, text: 'Untitled\n' });
  await ada.type('a');
  await untilStored('Untitled\na');

  await ada.page.route('**/documents', (route) =>
    route.fulfill({ contentType: 'text/html', body: '<h1>Log in</h1>' }),
  );
  await ada.type('b');
  await ada.sees(UNSAVED);
});

test('typing still reaches the others and the server after the database has closed', async () => {
  const { ada, bob } = await meet();
  await closeDatabases(bob.page);
  await bob.type('Hello');
  await ada.sees({ text: 'Untitled\nHello' });
  await untilStored('Untitled\nHello');

  await bob.page.reload();
  await bob.sees({ ...SAVED, text: 'Untitled\nHello' });
});

test.each([
  ['an observer', 'text.observe(listener)'],
  ['a deep observer', 'text.observeDeep(listener)'],
  ['an update listener', "text.doc.on('update', listener)"],
  ['an awareness listener', "awareness.on('change', listener)"],
])('Y23b: typing is shared and saved although %s throws', async (_name, listen) => {
  const { ada, bob } = await meet();
  const errors: string[] = [];
  bob.page.on('pageerror', ({ name }) => errors.push(name));
  // The page exports nothing, so this finds the document through the editor's binding.
  await bob.page.evaluate(`{
    const { plugins } = document.querySelector('.cm-content').cmTile.view;
    const { ytext: text, awareness } = plugins.find(({ value }) => value?.conf?.ytext).value.conf;
    const listener = () => JSON.parse(text.toString());
    ${listen};
  }`);

  await bob.type('{"a":');
  await ada.sees({ text: 'Untitled\n{"a":', cursors: ['Bob'] });
  await ada.type('1');
  await bob.sees({ text: 'Untitled\n{"a":1' });
  await bob.type('}');
  await untilStored('Untitled\n{"a":1}');
  await bob.sees(SAVED);
  expect(errors).toContain('SyntaxError');
});

test('a truncated link says that it is damaged', async () => {
  const page = await browser.newPage();
  await page.goto(`${server.origin}/#room=${createSecret().slice(0, -4)}`);
  await expect.poll(() => page.textContent('#status'), PATIENTLY).toContain('link is damaged');
});
