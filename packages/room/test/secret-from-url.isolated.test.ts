import { JSDOM } from 'jsdom';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { createSecret } from '../src/index.ts';

let secretFromUrl: () => string;
let loads = 0;

// The module remembers its page's secret, so each test needs an instance of its own.
beforeEach(async () => {
  const source = new URL(`../src/secret-from-url.ts?load=${++loads}`, import.meta.url);
  ({ secretFromUrl } = await import(source.href));
});

/** Lets the checks that a navigation has scheduled run, and those that they schedule in turn. */
async function settle() {
  for (let turn = 0; turn < 3; turn++) await new Promise((resolve) => setTimeout(resolve));
}

function navigate(url: string) {
  history.pushState(null, '', url);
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
  vi.stubGlobal('addEventListener', window.addEventListener.bind(window));
}

test('creates one secret, and keeps the path, the query and history.state', () => {
  visit('https://app.example/new?lang=en');
  history.replaceState({ index: 3 }, '');
  const secret = secretFromUrl();
  expect(secretFromUrl()).toBe(secret);
  expect(history.state).toEqual({ index: 3 });
  location.hash = 'faq';
  expect(secretFromUrl()).toBe(secret);
  expect(location.href).toBe(`https://app.example/new?lang=en#${secret}`);
});

test('reads an invitation, and leaves the anchors of other routes alone', async () => {
  const secret = createSecret();
  visit(`https://app.example/invited#${secret}`);
  expect(secretFromUrl()).toBe(secret);
  history.pushState(null, '', '/help');
  location.hash = 'faq';
  await new Promise((resolve) => addEventListener('hashchange', resolve));
  expect(location.hash).toBe('#faq');
});

test('restores the link after a long anchor, and after a router has changed the query', () => {
  const navigation = new EventTarget();
  vi.stubGlobal('navigation', navigation);
  visit('https://app.example/filters');
  const secret = secretFromUrl();
  for (const url of ['#how-do-i-invite-other-people-to-this-shared-board', '?page=2']) {
    history.replaceState(null, '', `/filters${url}`);
    navigation.dispatchEvent(new Event('navigatesuccess'));
    expect(location.hash).toBe(`#${secret}`);
  }
});

test.each([43, 35])('reloads for %i pasted characters of an invitation, on any route', (length) => {
  const [page, reload] = [new EventTarget(), vi.fn()];
  visit(`https://app.example/pasted${length}`);
  vi.stubGlobal('addEventListener', page.addEventListener.bind(page));
  secretFromUrl();
  const hash = `#${'aB3-'.repeat(11).slice(0, length)}`;
  vi.stubGlobal('location', { pathname: '/other', hash, reload });
  page.dispatchEvent(new Event('hashchange'));
  expect(reload).toHaveBeenCalledOnce();
});

test.each(['/room', '/other'])('R40: reloads for a router’s invitation to %s', async (path) => {
  visit('https://app.example/room');
  secretFromUrl();
  await navigate('/help');
  await navigate(`${path}#${createSecret()}`);
  expect(location.reload).toHaveBeenCalledOnce();
});

test('R40: reloads when another route creates a secret, since the first room may be open', () => {
  visit('https://app.example/room');
  const first = secretFromUrl();
  history.pushState(null, '', '/other');
  expect(secretFromUrl()).not.toBe(first);
  expect(location.reload).toHaveBeenCalledOnce();
});

test('R40: does not repeat a reload that a router intercepts, or that hashchange starts', () => {
  const navigation = new EventTarget();
  vi.stubGlobal('navigation', navigation);
  visit('https://app.example/room');
  secretFromUrl();
  history.pushState(null, '', `/room#${createSecret()}`);
  for (const details of [{}, { navigationType: 'reload' }, { hashChange: true }]) {
    navigation.dispatchEvent(Object.assign(new Event('navigate'), details));
    navigation.dispatchEvent(new Event('navigatesuccess'));
  }
  expect(location.reload).toHaveBeenCalledOnce();
});

test('R40a: keeps the link on each of the room’s routes, without reloading', async () => {
  visit('https://app.example/room');
  const secret = secretFromUrl();
  await navigate(`/callback#access_token=${createSecret()}`);
  for (const url of [`/settings#${secret}`, '/settings?tab=2', '/room']) {
    await navigate(url);
    expect(location.hash).toBe(`#${secret}`);
  }
  expect(location.reload).not.toHaveBeenCalled();
});

test.each(['pricing', `${'aB3'.repeat(14)}!`])(
  'R40a: a first visit to #%s throws, and reloads only for a new link',
  async (fragment) => {
    visit(`https://app.example/room#${fragment}`);
    expect(secretFromUrl).toThrow(RangeError);
    await navigate(location.href);
    expect(location.hash).toBe(`#${fragment}`);
    expect(location.reload).not.toHaveBeenCalled();

    await navigate(`/room#${createSecret()}`);
    expect(location.reload).toHaveBeenCalledOnce();
  },
);

test.each([new EventTarget(), undefined])(
  'R40a: Back finds the link, although the router rewrote it as it left (%#)',
  async (navigation) => {
    vi.stubGlobal('navigation', navigation);
    visit('https://app.example/room');
    const secret = secretFromUrl();
    history.replaceState({ scroll: 0 }, '', '/room');
    await navigate('/help');

    history.back();
    const hash = new Promise((resolve) =>
      addEventListener('popstate', () => resolve(location.hash)),
    );
    expect(await hash).toBe(`#${secret}`);
  },
);

test('says that a link was truncated', () => {
  visit(`https://app.example/truncated#${createSecret().slice(0, 20)}`);
  expect(secretFromUrl).toThrow('the link was truncated');
});

test('says that it needs a page', () => {
  expect(secretFromUrl).toThrow('secretFromUrl() needs a page');
});
