import { MemoryNetwork, memory, type Transport, type TransportHandler } from '@doyen/core';
import { memoryStore } from '@doyen/core/store';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createSecret, joinRoom, type RoomOptions } from '../src/index.ts';

const actions = { add: (list: string[], item: string) => list.push(item) };
const upgrade = { version: 1, migrate: (list: string[]) => list.map((item) => item.toUpperCase()) };
type Options = Partial<RoomOptions<string[], typeof actions>>;

/**
 * A device that has saved `['a']`. Its later pages find nobody until the test ends their discovery.
 */
async function returningDevice(first: Options = {}) {
  const store = memoryStore();
  let handler: TransportHandler;
  const silent = (): Transport => ({
    start(given) {
      handler = given;
    },
    send: () => 'dropped',
    close: async () => undefined,
  });
  const open = async (options: Options = {}) => {
    const room = await joinRoom({
      secret: 'none',
      ...{ cluster: 'list', signaling: 'ws://127.0.0.1:9/v1', id: 'phone', store },
      ...{ initial: [] as string[], actions, wrapTransport: silent, ...options },
    });
    onTestFinished(() => room.node.leave());
    return room;
  };
  const openAlone = (options: Options = {}) =>
    open({ wrapTransport: () => memory({ network: new MemoryNetwork() }), ...options });
  const earlier = await openAlone(first);
  await earlier.actions.add('a');
  await earlier.node.leave();
  return { store, open, openAlone, handler: () => handler };
}

test('R36: resolves with the saved copy, and holds calls until the room is ready', async () => {
  const { open, handler } = await returningDevice();
  const onProgress = vi.fn();
  const room = await open({ onProgress });
  const seen = new Set<string>();
  room.subscribe((value) => seen.add(`${value} ${room.isReady}`));
  const call = room.actions.add('b');
  expect([room.value, room.preview, room.pending]).toEqual([['a'], ['a', 'b'], 1]);
  expect([room.status, room.node.leadership.current]).toEqual(['connecting', null]);
  handler().discovery(0);
  expect(await call).toBe(2);
  expect([...seen]).toEqual(['a false', 'a true', 'a,b true']);
  expect(onProgress).toHaveBeenLastCalledWith(1, { unreachable: 0 });
});

test('R36: previews the calls that only another saved copy has', async () => {
  const { store, open, openAlone, handler } = await returningDevice();
  // A second page saves a copy without having seen the first, as a tab that was cut off would.
  const apart = memoryStore();
  const second = await openAlone({ store: apart });
  await second.actions.add('b');
  await second.node.leave();
  const [[key]] = JSON.parse((await apart.journal('copies').read()).join());
  for (const entry of await apart.journal(key).read()) await store.journal(key).append(entry);

  const room = await open();
  expect([room.preview.toSorted(), room.pending]).toEqual([['a', 'b'], 1]);
  handler().discovery(0);
  await room.actions.add('c');
  expect(room.value.toSorted()).toEqual(['a', 'b', 'c']);
});

test('R36a: migrates a copy only for display, also in a hot reload', async () => {
  const { open } = await returningDevice();
  const previous = await open(upgrade);
  expect([previous.value, previous.isReady]).toEqual([['A'], false]);
  const room = await open({ previous, version: 2, migrate: (list, from) => [...list, `${from}`] });
  expect([room === previous, room.value, room.isReady]).toEqual([true, ['a', '0'], false]);
  await room.node.leave();
  expect((await open()).value).toEqual(['a']);
});

test('R36a: rejects if migrate() throws, and keeps the copy', async () => {
  const { open, openAlone } = await returningDevice();
  const joining = openAlone({ version: 1, migrate: () => expect.fail('Broken') });
  await expect(joining).rejects.toMatchObject({ code: 'migration-failed' });
  expect((await open(upgrade)).value).toEqual(['A']);
});

test.each<[string, Options, Options]>([
  ['newer code', upgrade, {}],
  ['another user', { user: 'ada' }, { user: 'eve' }],
  ['a public room, while a private transport has yet to start', {}, { secret: createSecret() }],
])('R36a: neither shows nor loses the copy of %s', async (_, first, second) => {
  const { open } = await returningDevice(first);
  const joining = open({ ...second, signal: AbortSignal.timeout(200) });
  await expect(joining).rejects.toMatchObject({ name: 'TimeoutError' });
  expect((await open(first)).value).toEqual(['a']);
});

test('R36a: does not show a damaged copy', async () => {
  const { store, openAlone } = await returningDevice();
  const openJournal = store.journal?.bind(store) ?? expect.fail('No journal');
  store.journal = (key) => {
    const journal = openJournal(key);
    const read = journal.read.bind(journal);
    journal.read = async () => (await read()).map((entry) => entry.replace('"value":', '"v":'));
    return journal;
  };
  const room = await openAlone();
  expect([room.value, room.isReady]).toEqual([[], true]);
});

test('R36b: logs a failure that comes too late to reject, but not an abort', async () => {
  const { open, handler } = await returningDevice();
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const leaving = new AbortController();
  const aborted = await open({ signal: leaving.signal });
  leaving.abort();
  await expect(aborted.ready()).rejects.toMatchObject({ code: 'left' });
  const room = await open();
  handler().fail('duplicate-id', 'Taken.');
  await expect(room.ready()).rejects.toMatchObject({ code: 'duplicate-id' });
  await expect
    .poll(() => warn.mock.calls)
    .toEqual([[expect.any(String), expect.objectContaining({ code: 'duplicate-id' })]]);
});
