import { expect, it, onTestFinished, vi } from 'vitest';
import { withResolvers } from '../../../../src/base/promise.ts';
import { stubOnline } from '../fake-time.ts';
import { setUp } from './set-up.ts';

/** A leader whose connection opened about a second ago. */
async function setUpLeader(run?: Parameters<World['connect']['mockImplementation']>[0]) {
  const goOnline = stubOnline();
  const world = setUp();
  const navigation = { type: 'navigate' };
  const spy = vi.spyOn(performance, 'getEntriesByType').mockReturnValue([navigation as never]);
  onTestFinished(() => spy.mockRestore());

  if (run) world.connect.mockImplementation(run);
  await world.listen(0);

  async function arrive(type: 'navigate' | 'reload', cursor = 0) {
    navigation.type = type;
    return world.listen(cursor, (await world.open()).feed);
  }
  return { ...world, goOnline, arrive };
}

type World = ReturnType<typeof setUp>;

it('H21m: a quiet connection stays while no tab begins to listen', async () => {
  const { open, listen, pass, starts } = await setUpLeader();
  await open();
  await listen(0);
  await pass(30_000);
  expect(starts()).toEqual(['0']);
});

it('H21m: a reload replaces it immediately, from its latest cursor', async () => {
  const { arrive, main, send, starts } = await setUpLeader();
  await send(main(), 1);
  const { events, errors } = await arrive('reload');
  await send(main(), 2);
  expect([events, errors, starts()]).toEqual([[1, 2], [], ['0', '1']]);
});

it('H21n: status stays ready unless the replacement fails', async () => {
  const { feed, connect, main, goOnline, pass, starts } = await setUpLeader();
  const statuses: string[] = [];
  feed.subscribe(({ status }) => statuses.push(status));
  connect.mockReturnValue(new Promise(() => undefined));
  goOnline();
  await pass(500);
  expect([statuses, starts()]).toEqual([['ready'], ['0', '0']]);

  main().fail(new Error('401'), { retry: false });
  await pass(100);
  feed.reopen();
  await pass(100);
  expect(statuses).toEqual(['ready', 'error', 'connecting']);
});

it('H21m: the online event also replaces an attempt that hangs', async () => {
  const { goOnline, pass, starts } = await setUpLeader(() => new Promise(() => undefined));
  goOnline();
  await pass(500);
  expect(starts()).toEqual(['0', '0']);
});

it('H21m: a reload counts for 30 s', async () => {
  const { arrive, main, send, pass, starts } = await setUpLeader();
  await pass(30_000);
  await send(main(), 1);
  await arrive('reload');
  expect(starts()).toEqual(['0']);
});

it('H21m: a new tab replaces it after 25 s of silence, although it had just shown life', async () => {
  const { arrive, pass, starts } = await setUpLeader();
  await arrive('navigate');
  await pass(21_000);
  expect(starts()).toEqual(['0']);
  await pass(4000);
  expect(starts()).toEqual(['0', '0']);
  await pass(30_000);
  expect(starts()).toEqual(['0', '0']);
});

it('H21m: an event clears the doubt, even one without a cursor', async () => {
  const { arrive, main, pass, starts } = await setUpLeader();
  await arrive('navigate');
  main().emit('typing', undefined);
  await pass(30_000);
  expect(starts()).toEqual(['0']);
});

it('H21m: the online event replaces main and extra connections once for all tabs', async () => {
  const { arrive, goOnline, pass, starts } = await setUpLeader();
  await arrive('navigate', 7);
  goOnline();
  await pass(500);
  expect(starts()).toEqual(['0', 'extra 7', '0', 'extra 7']);
  await pass(30_000);
  expect(starts()).toHaveLength(4);
});

it('H21m: a silent extra connection is replaced without the main one', async () => {
  const { arrive, listen, main, send, pass, starts } = await setUpLeader();
  await listen(7);
  await arrive('navigate');
  await send(main(), 1);
  await pass(25_000);
  expect(starts()).toEqual(['0', 'extra 7', 'extra 7']);
});

it('H21m: a connection with a watchdog is left to it', async () => {
  const { arrive, goOnline, pass, starts } = await setUpLeader(({ watchdog }) => {
    watchdog(60_000);
  });
  await arrive('reload');
  goOnline();
  await pass(30_000);
  expect(starts()).toEqual(['0']);
});

it('H21m: a repair waits until 25 s after the last, and is not dropped', async () => {
  const { arrive, pass, starts } = await setUpLeader();
  for (let count = 0; count < 3; count += 1) await arrive('reload');
  await pass(20_000);
  expect(starts()).toHaveLength(2);
  await pass(3000);
  expect(starts()).toHaveLength(3);
});

it('H21m: a repair waits for a running call', async () => {
  const reply = withResolvers<string>();
  const { feed, arrive, pass, starts } = await setUpLeader(() => ({ send: () => reply.promise }));
  const call = feed.api.send();
  await arrive('reload');
  expect(starts()).toHaveLength(1);

  reply.resolve('sent');
  await pass(1000);
  expect([await call, starts()]).toEqual(['sent', ['0', '0']]);
});

it('H21m: setting the clock back causes no loop of repairs', async () => {
  const { arrive, pass, starts } = await setUpLeader();
  await arrive('navigate');
  vi.setSystemTime(Date.now() - 3_600_000);
  await pass(60_000);
  expect(starts()).toHaveLength(2);
});
