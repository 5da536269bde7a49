// Runs the guide's recipe with Supabase's real client. The test's server implements the part of the
// Phoenix protocol that the client uses.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { Page } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { type WebSocket, WebSocketServer } from 'ws';
import { readSnippet } from '../../test-support/snippet.mjs';
import { PATIENTLY, Tabs } from '../common/tabs.ts';

const SCOPE = `
  const [url, anonKey] = [location.origin, 'anon'];
  const userId = location.hash.slice(1) || 'guest';
  globalThis.heard = [];
  globalThis.button = document.createElement('button');
  const render = ({ text }) => heard.push(text);
  const refetch = () => heard.push('gap');`;
const RECIPE = readSnippet('docs/guide/supabase.md', 'createClient(').replaceAll(
  "'general'",
  'location.search.slice(1)',
);
const STATUS = `
  globalThis.auth = supabase.auth;
  globalThis.resource = live(userId);
  resource.subscribe(({ status }) => (document.body.dataset.status = status));`;

const { outputFiles } = await build({
  stdin: {
    contents: `${SCOPE}\n${RECIPE}\n${STATUS}`,
    loader: 'ts',
    resolveDir: fileURLToPath(new URL('../../docs', import.meta.url)),
  },
  bundle: true,
  write: false,
  format: 'esm',
  conditions: ['doyen-source'],
});
const server = createServer(({ url }, response) => {
  const isScript = url === '/main.js';
  response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
  response.end(
    isScript ? outputFiles[0]?.text : '<body>Chat<script type="module" src="/main.js"></script>',
  );
});

/** Decodes a broadcast, whose header holds its kind, the lengths of five fields and an encoding. */
function decodeBroadcast(frame: Buffer) {
  let offset = 7;
  const [joinRef, ref, topic] = [...frame.subarray(1, 6)].map((length) => {
    offset += length;
    return frame.toString('utf8', offset - length, offset);
  });
  return [joinRef, ref, topic, 'broadcast', JSON.parse(frame.toString('utf8', offset))];
}

/** For each connection, the join reference of each channel. */
const connections = new Map<WebSocket, Map<string, string>>();
const refused = new Set<string>();
/** The access token of each join. */
const tokens: { topic: string; token: string }[] = [];
let isDown = false;
new WebSocketServer({ server, verifyClient: () => !isDown }).on('connection', (socket) => {
  const channels = new Map<string, string>();
  connections.set(socket, channels);
  socket.on('close', () => connections.delete(socket));
  const options = new Map<string, { self: boolean; ack: boolean }>();
  socket.on('message', (data: Buffer, isBinary) => {
    const frame = isBinary ? decodeBroadcast(data) : JSON.parse(String(data));
    const [joinRef, ref, topic, event, payload] = frame;
    const isRefused = (event === 'phx_join' || event === 'broadcast') && refused.has(topic);
    if (event === 'phx_join') options.set(topic, payload.config.broadcast);
    if (event === 'phx_join') tokens.push({ topic, token: payload.access_token });
    if (event === 'broadcast') {
      const { self, ack } = options.get(topic) ?? {};
      const name = topic.replace('realtime:', '');
      if (!isRefused) broadcast(name, payload.text, self ? undefined : socket);
      if (!ack) return;
    }
    if (event === 'phx_join' && !isRefused) channels.set(topic, joinRef);
    if (event === 'phx_leave') channels.delete(topic);
    const reply = isRefused
      ? { status: 'error', response: { reason: 'Unauthorized' } }
      : { status: 'ok', response: {} };
    socket.send(JSON.stringify([joinRef, ref, topic, 'phx_reply', reply]));
  });
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const tabs = await Tabs.launch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
afterAll(async () => {
  await tabs.close();
  server.close().closeAllConnections();
});

function broadcast(name: string, text: string, except?: WebSocket): void {
  const topic = `realtime:${name}`;
  const payload = { type: 'broadcast', event: 'message', payload: { text } };
  for (const [socket, channels] of connections)
    if (socket !== except && channels.has(topic))
      socket.send(JSON.stringify([null, null, topic, 'broadcast', payload]));
}

const open = async (topic: string) => (await tabs.open(1, `?${topic}`))[0] as Page;
const expectHeard = (page: Page, ...heard: string[]) =>
  expect.poll(() => page.evaluate('heard'), PATIENTLY).toEqual(heard);
const expectOneSocket = (...names: string[]) =>
  expect
    .poll(() => [...connections.values()].map((channels) => [...channels.keys()].sort()), PATIENTLY)
    .toEqual([names.map((name) => `realtime:${name}`)]);

it('tabs get their own channels through an outage, a failover and a refusal', async () => {
  const [leader, a, b] = [await open('a'), await open('a'), await open('b')];
  await expectOneSocket('a', 'b');
  for (const page of [leader, a, b]) await expectHeard(page, 'gap');
  broadcast('a', 'a1');
  broadcast('b', 'b1');
  await expectHeard(a, 'gap', 'a1');
  await expectHeard(b, 'gap', 'b1');

  isDown = true;
  const logged = a.waitForEvent('console', (message) => message.text().includes('Topic "a"'));
  for (const socket of connections.keys()) socket.terminate();
  await logged;
  await a.waitForTimeout(3000);
  isDown = false;
  await expectHeard(a, 'gap', 'a1', 'gap');
  await expectHeard(b, 'gap', 'b1', 'gap');

  await leader.close();
  await expectHeard(a, 'gap', 'a1', 'gap', 'gap');
  await b.close();
  await expectOneSocket('a');

  refused.add('realtime:c');
  const c = await open('c');
  await c.waitForTimeout(1000);
  await expectHeard(c);
  refused.clear();
  await expectHeard(c, 'gap');
  await expectOneSocket('a', 'c');
  broadcast('a', 'a2');
  await expectHeard(a, 'gap', 'a1', 'gap', 'gap', 'a2');

  // Reopening joins each channel again while the previous client is still leaving it.
  await c.evaluate('resource.reopen({ force: true })');
  await expectHeard(c, 'gap', 'gap');
  await expectOneSocket('a', 'c');
  broadcast('c', 'c1');
  await expectHeard(c, 'gap', 'gap', 'c1');
});

it("a message reaches all of the sender's tabs, and a refused one rejects", async () => {
  const pages = [await open('d'), await open('d')] as const;
  const send = (text: string) =>
    pages[1].evaluate(`resource.api.send({ topic: 'd', payload: { text: '${text}' } })`);
  for (const page of pages) await expectHeard(page, 'gap');
  await pages[0].evaluate('button.onclick()');
  await send('Hi');
  for (const page of pages) await expectHeard(page, 'gap', 'Hello', 'Hi');
  refused.add('realtime:d');
  await expect(send('Refused')).rejects.toThrow('The broadcast failed: error');
});

it('a channel is joined again after the server closes it, as when a token expires', async () => {
  const page = await open('e');
  await expectHeard(page, 'gap');
  for (const [socket, channels] of connections) {
    const joinRef = channels.get('realtime:e');
    if (channels.delete('realtime:e'))
      socket.send(JSON.stringify([joinRef, joinRef, 'realtime:e', 'phx_close', {}]));
  }
  await expectHeard(page, 'gap', 'gap');
  await page.evaluate('button.onclick()');
  await expectHeard(page, 'gap', 'gap', 'Hello');
});

/** Stores a session without announcing it to other tabs, as a login on the server does. */
async function logIn(page: Page, id: string): Promise<void> {
  const session = { access_token: id, refresh_token: id, expires_at: 2 ** 32, user: { id } };
  await page.evaluate(
    (json) => localStorage.setItem('sb-127-auth-token', json),
    JSON.stringify(session),
  );
}

function tokensOf(name: string): Set<string> {
  return new Set(
    tokens.filter(({ topic }) => topic === `realtime:${name}`).map(({ token }) => token),
  );
}

it("neither user's channels use the other's token", async () => {
  await logIn(await open('login'), 'ada');
  const ada = await open('inbox#ada');
  await expectHeard(ada, 'gap');
  expect(tokensOf('inbox')).toEqual(new Set(['ada']));

  // Bob has to join by himself, or he would hear a channel that only Ada may read.
  await logIn(ada, 'bob');
  const bob = await open('inbox#bob');
  await expectHeard(bob, 'gap');
  expect(tokensOf('inbox')).toContain('bob');

  for (const socket of connections.keys()) socket.terminate();
  await ada.waitForSelector('[data-status=error]');
  await expectHeard(bob, 'gap', 'gap');
  broadcast('inbox', 'for Bob');
  await expectHeard(bob, 'gap', 'gap', 'for Bob');
  expect(await ada.evaluate('heard')).not.toContain('for Bob');
  await expectOneSocket('inbox');

  // The client also checks the login at each heartbeat, after 25 s, which must not pass this test.
  await ada.evaluate('auth.signOut()');
  await bob.waitForSelector('[data-status=error]', { timeout: 15_000 });
});

// Tabs run in separate processes, so a message can overtake an earlier write to `localStorage`.
it('the leader notices a logout and a login that reach its storage late', async () => {
  // This tab does not use Eve's resource, so it cannot be its leader.
  const other = await open('login');
  await logIn(other, 'eve');
  const [leader, follower] = [await open('late#eve'), await open('late#eve')];
  for (const page of [leader, follower]) await expectHeard(page, 'gap');
  // The client also checks the login at each heartbeat, after 25 s, which must not pass this test.
  const promptly = { timeout: 15_000 };

  await other.evaluate(
    "new BroadcastChannel('sb-127-auth-token').postMessage({ event: 'SIGNED_OUT', session: null })",
  );
  await other.waitForTimeout(500);
  await other.evaluate("localStorage.removeItem('sb-127-auth-token')");
  await follower.waitForSelector('[data-status=error]', promptly);

  await follower.evaluate('resource.reopen()');
  await other.waitForTimeout(500);
  await logIn(other, 'eve');
  for (const page of [leader, follower]) await expectHeard(page, 'gap', 'gap');
});
