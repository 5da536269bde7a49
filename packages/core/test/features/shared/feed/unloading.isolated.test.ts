import { getEventListeners } from 'node:events';
import { expect, it, vi } from 'vitest';
import { setUp } from './set-up.ts';

const FIREFOX = 'Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0';
const CHROME = 'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140';

/** All fake tabs share one window. */
function setUpBrowser(userAgent: string) {
  const window = new EventTarget();
  vi.stubGlobal('navigator', { userAgent });
  vi.stubGlobal('addEventListener', window.addEventListener.bind(window));
  vi.stubGlobal('removeEventListener', window.removeEventListener.bind(window));

  return {
    ...setUp(),
    /** Returns `false` if the browser would show a leave prompt. */
    beforeUnload: () => window.dispatchEvent(new Event('beforeunload', { cancelable: true })),
    countListeners: () => getEventListeners(window, 'beforeunload').length,
  };
}

it('H21o: a page that stays delivers its events and their end a second later', async () => {
  const { beforeUnload, listen, main, pass, starts } = setUpBrowser(FIREFOX);
  const { events } = await listen(0);

  expect(beforeUnload()).toBe(true);
  main().emit(1, 1);
  main().emit('typing', undefined);
  main().end();
  await pass(900);
  expect(events).toEqual([]);

  await pass(500);
  expect([events, starts()]).toEqual([[1, 'typing', 'end'], ['0']]);
});

it('H21o: another beforeunload releases earlier events, and gets a full second', async () => {
  const { beforeUnload, listen, main, pass, send } = setUpBrowser(FIREFOX);
  const { events } = await listen(0);
  beforeUnload();
  await send(main(), 1);

  beforeUnload();
  await pass(400);
  await send(main(), 2);
  expect(events).toEqual([1]);

  await pass(500);
  expect(events).toEqual([1, 2]);
});

it.each<[string, EventListener]>([
  ['preventDefault()', (event) => event.preventDefault()],
  ['returnValue', (event) => Object.defineProperty(event, 'returnValue', { value: 'Leave?' })],
])('H21o: events keep flowing if the page asks for a leave prompt with %s', async (_, ask) => {
  const { beforeUnload, listen, main, send } = setUpBrowser(FIREFOX);
  const { events } = await listen(0);
  addEventListener('beforeunload', ask);

  beforeUnload();
  await send(main(), 1);
  expect(events).toEqual([1]);
});

it('H21o: a leader that leaves during the hold passes on nothing after a skipped event', async () => {
  const { beforeUnload, listen, main, open, pass, send } = setUpBrowser(FIREFOX);
  const leader = await open();
  const { events } = await listen(0);
  await send(main(), 1);

  beforeUnload();
  await send(main(), 3);
  leader.close();
  await pass(1000);

  await send(main(), 2, 3);
  expect(events).toEqual([1, 2, 3]);
});

it('B2a, H21o: a tab listens to beforeunload only while it leads a feed', async () => {
  const { countListeners, listen, open, pass } = setUpBrowser(FIREFOX);
  const leader = await open();
  const { stop } = await listen(0);
  expect(countListeners()).toBe(1);

  leader.close();
  await pass(1000);
  expect(countListeners()).toBe(1);

  stop();
  await pass(2000);
  expect(countListeners()).toBe(0);
});

it('B2a, H21o: other browsers never listen to beforeunload', async () => {
  const { countListeners, listen } = setUpBrowser(CHROME);
  await listen(0);
  expect(countListeners()).toBe(0);
});
