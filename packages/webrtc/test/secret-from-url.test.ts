import { JSDOM } from 'jsdom';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { readSnippet } from '../../../test-support/snippet.mjs';
import { createSecret } from '../src/index.ts';

let secretFromUrl: () => string;
let loads = 0;

// The module remembers its page's secret, so each test needs an instance of its own.
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const source = new URL(`../src/secret-from-url.ts?load=${++loads}`, import.meta.url);
  ({ secretFromUrl } = await import(source.href));
  return () => vi.useRealTimers();
});

/** Lets the checks that a navigation has scheduled run, and those that they schedule in turn. */
async function settle() {
  for (let turn = 0; turn < 3; turn++) await new Promise((resolve) => setTimeout(resolve));
}

function navigate(url: string) {
  history.pushState(null, '', url);
  vi.advanceTimersByTime(1000);
  return settle();
}

function visit(url: string) {
  const { window } = new JSDOM('<base href="/assets/">', { url });
  onTestFinished(() => settle().then(() => window.close()));

  // The properties of a real `location` cannot be replaced.
  const reload = vi.fn();
  const handler: ProxyHandler<object> = {
    get: (_, name) => (name === 'reload' ? reload : Reflect.get(window.location, name)),
    set: (_, name, value) => Reflect.set(window.location, name, value),
  };
  vi.stubGlobal('location', new Proxy({}, handler));
  vi.stubGlobal('history', window.history);
  vi.stubGlobal('performance', { getEntriesByType: () => [{ name: url }] });
  vi.stubGlobal('sessionStorage', window.sessionStorage);
  vi.stubGlobal('addEventListener', window.addEventListener.bind(window));
}

const SECRET = createSecret();

test('R40: reads an invitation, and keeps the parameters beside it', () => {
  visit(`https://app.example/#view=2&room=${SECRET}&card=7`);
  expect(secretFromUrl()).toBe(SECRET);
  expect(location.hash).toBe(`#view=2&room=${SECRET}&card=7`);
});

test('R40g: finds an invitation that a redirect has dropped, and shows it again', async () => {
  visit(`https://app.example/#room=${SECRET}`);
  history.replaceState(null, '', '/en/');
  expect(secretFromUrl()).toBe(SECRET);
  await navigate(location.href);
  expect(location.href).toBe(`https://app.example/en/#room=${SECRET}`);
  expect(location.reload).not.toHaveBeenCalled();
});

test('R40g: creates a room once the app has dropped a link that was refused', () => {
  visit('https://app.example/#room=abc');
  expect(secretFromUrl).toThrow(RangeError);
  history.replaceState(null, '', '/');
  expect(secretFromUrl()).toHaveLength(SECRET.length);
});

test("R40g: does not bring a host's new link to the page that it redirects to", async () => {
  visit('https://app.example/');
  secretFromUrl();
  await navigate('/login');
  expect(location.href).toBe('https://app.example/login');
  expect(location.reload).not.toHaveBeenCalled();
});

test.each([
  ['truncated', SECRET.slice(0, 3)],
  ['altered', `${SECRET}.`],
])('R40: says that a link was %s, and reloads only for a new one', async (damage, value) => {
  visit(`https://app.example/#room=${value}`);
  expect(secretFromUrl).toThrow(RangeError);
  expect(secretFromUrl).toThrow(`the link was ${damage}`);
  await navigate(location.href);
  expect(location.hash).toBe(`#room=${value}`);
  expect(location.reload).not.toHaveBeenCalled();

  location.hash = `room=${SECRET}`;
  await settle();
  expect(location.reload).toHaveBeenCalledOnce();
});

test.each(['', '#room=', '#pricing', '#access_token=a&refresh_token=b'])(
  'R40a: replaces the fragment "%s", and keeps the path, the query and the state',
  (hash) => {
    visit(`https://app.example/new?lang=en${hash}`);
    history.replaceState({ current: 'step' }, '');
    const secret = secretFromUrl();
    expect(location.href).toBe(`https://app.example/new?lang=en#room=${secret}`);
    expect(history.state).toEqual({ current: 'step' });

    location.hash = 'faq';
    expect(secretFromUrl()).toBe(secret);
  },
);

test.each(['#/', '#!/boards'])('R40b: never overwrites the hash route %s', async (hash) => {
  visit(`https://app.example/${hash}`);
  expect(secretFromUrl).toThrow(TypeError);
  expect(secretFromUrl).toThrow('RoomRoute');
  expect(location.hash).toBe(hash);

  // The router can also start after the room.
  await navigate('/');
  secretFromUrl();
  await navigate(`/${hash}`);
  expect(location.hash).toBe(hash);
});

test('R40c: reloads when another route creates a secret, since the first room may be open', () => {
  visit('https://app.example/room');
  const first = secretFromUrl();
  history.pushState(null, '', '/other');
  expect(secretFromUrl()).not.toBe(first);
  expect(location.reload).toHaveBeenCalledOnce();
});

test.each([
  ['/room', 43],
  ['/other', 43],
  ['/other', 10],
])('R40c: reloads once for an invitation to %s with %i characters', async (path, length) => {
  visit('https://app.example/room');
  secretFromUrl();
  await navigate('/help');
  await navigate(`${path}#room=${SECRET.slice(0, length)}`);
  expect(location.reload).toHaveBeenCalledOnce();
});

test('R40d: keeps the link on each of the room’s routes, and on no others', async () => {
  visit('https://app.example/room');
  const link = `#room=${secretFromUrl()}`;
  const anchors = ['/room#How-To-Play-This-Game', `/room#${createSecret()}`];
  for (const url of [...anchors, `/settings${link}`, '/settings?tab=2', '/room']) {
    await navigate(url);
    expect(location.hash).toBe(link);
  }

  await navigate('/help#faq');
  expect(location.hash).toBe('#faq');
  expect(location.reload).not.toHaveBeenCalled();
});

test.each([
  { name: 'the Navigation API', currentEntry: {}, polls: 0 },
  { name: 'an element with the id "navigation"', currentEntry: undefined, polls: 1 },
])('R40e: follows a router without wrapping history, given $name', async (given) => {
  const navigation = Object.assign(new EventTarget(), { currentEntry: given.currentEntry });
  vi.stubGlobal('navigation', navigation);
  visit(`https://app.example/#room=${SECRET}`);
  const { pushState, replaceState } = history;
  secretFromUrl();
  secretFromUrl();
  expect([history.pushState, history.replaceState]).toEqual([pushState, replaceState]);
  expect(vi.getTimerCount()).toBe(given.polls);

  await navigate('/?page=2');
  navigation.dispatchEvent(new Event('currententrychange'));
  await settle();
  expect(location.hash).toBe(`#room=${SECRET}`);
});

test('R40e: the poll keeps no process alive, and ends with a test’s page', () => {
  const start = vi.spyOn(globalThis, 'setInterval');
  visit('https://app.example/');
  secretFromUrl();
  const timer = start.mock.results[0]?.value;
  start.mockRestore();
  expect(timer.hasRef()).toBe(false);

  vi.unstubAllGlobals();
  vi.advanceTimersByTime(1000);
  expect(vi.getTimerCount()).toBe(0);
});

test.each([
  { name: 'restores a saved invitation', newer: undefined },
  { name: 'prefers a newer invitation', newer: createSecret() },
])('the guide’s secretAfterLogin() $name', ({ newer }) => {
  const guide = (marker: string) => readSnippet('docs/guide/invitations.md', marker);
  visit(`https://app.example/login#room=${SECRET}`);
  new Function(guide("setItem('invitation'"))();
  history.pushState(null, '', newer ? `/#room=${newer}` : '/#_=_');

  const code = `${guide('function secretAfterLogin')} return secretAfterLogin();`;
  const read = () => new Function('secretFromUrl', code)(secretFromUrl);
  expect([read(), read()]).toEqual([newer ?? SECRET, newer ?? SECRET]);
  expect(sessionStorage).toHaveLength(0);
});

test('says that it needs a page', () => {
  expect(secretFromUrl).toThrow('secretFromUrl() needs a page');
});
