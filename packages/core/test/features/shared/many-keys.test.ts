import { expect, it, vi } from 'vitest';
import { type SharedContext, shared, sharedFeed } from '../../../src/features/shared/index.ts';
import { fakeTabsAndTime } from './fake-time.ts';

const LIMIT = 200;
const REFUSAL = { code: 'busy', message: expect.stringMatching(/200 of its keys.*topics/) };
const keysUpTo = (length: number) => Array.from({ length }, (_, index) => `key ${index}`);

function define(name: string, options: { idleTimeoutMs?: number } = {}) {
  const open = new Set<string>();
  const factory = ({ key, signal, emit }: SharedContext) => {
    open.add(key);
    signal.addEventListener('abort', () => open.delete(key));
    return { read: () => key, send: () => emit(key) };
  };
  return { open, resource: shared(name, factory, options) };
}

it('H11b: 200 keys open, and one more is refused until another is no longer used', async () => {
  const { pass, finish } = fakeTabsAndTime();
  const { open, resource } = define('limited');
  const stops = keysUpTo(LIMIT).map((key) => resource(key).subscribe(() => undefined));
  const [extra, onEvent, onError] = [resource('extra'), vi.fn(), vi.fn()];
  await expect(extra.api.read()).rejects.toMatchObject(REFUSAL);
  expect(extra.getSnapshot().status).toBe('connecting');

  const statuses: string[] = [];
  extra.subscribe(({ status }) => statuses.push(status));
  extra.listen(onEvent, { onError });
  await pass(500);
  expect(open.size).toBe(LIMIT);
  expect(extra.getSnapshot()).toMatchObject({ status: 'error', error: REFUSAL });
  expect(onError.mock.calls).toMatchObject([[REFUSAL]]);
  await expect(extra.api.read()).rejects.toMatchObject(REFUSAL);

  // A remount keeps its key.
  stops[0]?.();
  resource('key 0').subscribe(() => undefined);
  await pass(100);
  expect([open.has('key 0'), open.has('extra')]).toEqual([true, false]);

  stops[1]?.();
  await pass(500);
  await finish(extra.api.send());
  expect([open.size, open.has('key 1'), statuses.at(-1)]).toEqual([LIMIT, false, 'ready']);
  expect(onEvent.mock.calls).toEqual([['extra']]);
});

it('H11b: a page can call any number of keys in turn, and the longest idle ones close', async () => {
  const { finish } = fakeTabsAndTime();
  const { open, resource } = define('cycled', { idleTimeoutMs: Infinity });
  resource('watched').subscribe(() => undefined);

  const keys = keysUpTo(600);
  for (let start = 0; start < keys.length; start += 150) {
    const batch = keys.slice(start, start + 150);
    expect(await finish(Promise.all(batch.map((key) => resource(key).api.read())))).toEqual(batch);
  }
  expect(open.size).toBe(LIMIT);
  expect([...open]).toEqual(expect.arrayContaining(['watched', ...keys.slice(-150)]));
});

it('H11b: a refused feed tells its listener, and then recovers', async () => {
  const { pass } = fakeTabsAndTime();
  const feed = sharedFeed('limited feed', ({ key, after, emit }) => {
    if (after === '0') emit(key, 1);
  });
  const stops = keysUpTo(LIMIT).map((key) => feed(key).subscribe(() => undefined));
  const [onEvent, onError] = [vi.fn(), vi.fn()];
  feed('extra').listen(onEvent, { onError, onGap: () => 0 });
  await pass(100);
  expect(onError.mock.calls[0]).toMatchObject([REFUSAL]);

  for (const stop of stops) stop();
  await pass(5000);
  expect(onEvent.mock.calls).toEqual([['extra', '1']]);
});
