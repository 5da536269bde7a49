// Runs the WebSocket guide's code against a server that relays to everyone but the sender.
import { chromium } from 'playwright-core';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { WebSocketServer } from 'ws';
import { headlessOptions } from '../../test-support/browsers/chromium-options.mjs';
import { readSnippet } from '../../test-support/snippet.mjs';
import { PATIENTLY, Tabs } from '../common/tabs.ts';
import { Deployment } from './deployment.ts';
import { SOCKET_EXAMPLES, type SocketExample } from './socket-examples.ts';

const GUIDE = 'docs/guide/websocket.md';
const example = SOCKET_EXAMPLES.find(({ name }) => name === GUIDE) as SocketExample;
const emitting = example.script.replace(
  /return \{ send: .*/,
  `${readSnippet(GUIDE, 'function send(')} return { send };`,
);

const browser = await chromium.launch(headlessOptions());
afterAll(() => browser.close());

it.each([
  { title: "tabs miss each other's messages", script: example.script, own: [] },
  { title: 'a send() that emits shows them in both tabs', script: emitting, own: ['0', '1'] },
])('$title', async ({ script, own }) => {
  const server = await Deployment.open({
    ...example,
    script: `${script} globalThis.heard = []; resource.listen((text) => heard.push(text));`,
    createBackend: (room) => ({
      handle: room.logIn,
      // Someone else replies to the last message, which shows that nothing is still on its way.
      attach: (server) =>
        new WebSocketServer({ server }).on('connection', (socket) =>
          socket.on('message', (text) => {
            if (String(text) === '1') socket.send('reply');
          }),
        ),
    }),
  });
  onTestFinished(() => server.close());
  const tabs = await Tabs.inside(browser, server.url);
  onTestFinished(() => tabs.close());
  const pages = await tabs.open(2);
  for (const [index, page] of pages.entries()) await page.evaluate(`resource.api.send('${index}')`);
  for (const page of pages)
    await expect.poll(() => page.evaluate('heard'), PATIENTLY).toEqual([...own, 'reply']);
});
