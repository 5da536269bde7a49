import { JSDOM } from 'jsdom';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createSecret, secretFromUrl } from '../src/index.ts';

function visit(url: string) {
  const { window } = new JSDOM('<base href="/assets/">', { url });
  onTestFinished(() => window.close());
  vi.stubGlobal('location', window.location);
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

test('says that a link was truncated', () => {
  visit(`https://app.example/truncated#${createSecret().slice(0, 20)}`);
  expect(secretFromUrl).toThrow('the link was truncated');
});

test('says that it needs a page', () => {
  expect(secretFromUrl).toThrow('secretFromUrl() needs a page');
});
