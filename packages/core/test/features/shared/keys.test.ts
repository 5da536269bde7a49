import { expect, it, onTestFinished, vi } from 'vitest';
import { join } from '../../../src/engines/tabs/index.ts';
import { state } from '../../../src/features/service/state.ts';
import { type SharedContext, shared } from '../../../src/features/shared/index.ts';
import { emitOne, fakeTabsAndTime } from './fake-time.ts';

it('H11: changes to previous, value or initial reach no other key and no later user', async () => {
  const { pass } = fakeTabsAndTime();
  const initial: string[] = [];
  const open = ({ key, previous }: SharedContext<string[]>) => {
    previous.push(`mail for ${key}`);
    return { read: () => previous };
  };
  const inbox = shared('inbox', open, { keyed: true, initial });
  const logOut = inbox('ada').subscribe(({ value }) => value.push('draft'));
  initial.push('late');
  await pass(2000);
  logOut();
  await pass(2000);
  for (const key of ['bob', 'ada']) {
    const mail = inbox(key).api.read();
    expect(inbox(key).getSnapshot().value).toEqual([]);
    await pass(2000);
    expect([await mail, inbox(key).getSnapshot().value]).toEqual([[`mail for ${key}`], []]);
  }
});

it('H11: state() does not share its initial value either', async () => {
  const { finish } = fakeTabsAndTime();
  const initial: string[] = [];
  const [ada, bob] = await finish(
    Promise.all([join({ cluster: 'ada' }), join({ cluster: 'bob' })]),
  );
  state(ada, 'inbox', initial).value.push('mail for ada');
  expect(state(bob, 'inbox', initial).value).toEqual([]);
});

it('H11: an initial value that cannot be cloned is rejected', () => {
  expect(() =>
    shared('callback', () => undefined, { keyed: false, initial: { onTick: () => 1 } }),
  ).toThrow(/shared\(\): .*initial\.onTick/);
});

it('H11: no error, warning or debug line contains a key', async () => {
  const { warn, pass } = fakeTabsAndTime();
  const info = vi.spyOn(console, 'info').mockReturnValue();
  onTestFinished(() => info.mockRestore());
  const feed = shared('feed', ({ fail }) => fail(new Error('Down')), { keyed: true, debug: true });
  const errors: unknown[] = [];
  for (const key of ['s3cret', `s3cret"${'x'.repeat(200)}`])
    feed(key).subscribe(({ error }) => error && errors.push(error.code, error.stack));
  await pass(2000);
  expect(errors).toEqual(expect.arrayContaining(['invalid-value', 'resource-failed']));
  for (const { mock } of [warn, info]) expect(mock.calls.join()).toContain('feed');
  expect([errors, warn.mock.calls, info.mock.calls].join()).not.toContain('s3cret');
});

it.each([0, 5000])('H1: a returned function cleans up once (factory takes %i ms)', async (ms) => {
  const { pass } = fakeTabsAndTime();
  const cleanUp = vi.fn();
  const job = shared(
    `job-${ms}`,
    async () => {
      await new Promise((resolve) => setTimeout(resolve, ms));
      return cleanUp;
    },
    { keyed: false },
  );
  const unsubscribe = job.subscribe(() => undefined);
  await pass(2000);
  expect(cleanUp).not.toHaveBeenCalled();
  unsubscribe();
  await pass(5000);
  expect(cleanUp).toHaveBeenCalledExactlyOnceWith();
});

function countOpenings(name: string) {
  const log: string[] = [];
  const db = shared(
    name,
    ({ signal }) => {
      log.push('open');
      signal.onabort = () => log.push('close');
      return { query: () => 1, watch: () => emitOne() };
    },
    { keyed: false },
  );
  return { db, log };
}

it('H1: a resource that is only called stays open for 30 s', async () => {
  const { pass, finish } = fakeTabsAndTime();
  const { db, log } = countOpenings('called');
  for (let call = 0; call < 3; call += 1) {
    await finish(db.api.query());
    await pass(29_000);
  }
  expect(log).toEqual(['open']);
  await pass(1500);
  expect(log).toEqual(['open', 'close']);
});

it.each(['subscriber', 'stream'])(
  'H1: it closes 1 s after its %s, despite a last call',
  async (user) => {
    const { pass, finish } = fakeTabsAndTime();
    const { db, log } = countOpenings(user);
    if (user === 'subscriber') db.subscribe(() => undefined)();
    else {
      const reader = db.api.watch()[Symbol.asyncIterator]();
      await finish(reader.next());
      await reader.return?.();
    }
    await finish(db.api.query());
    await pass(1200);
    expect(log).toEqual(['open', 'close']);
  },
);

it('H11a: says that a key must be a string, however the resource is used', async () => {
  const { warn, pass } = fakeTabsAndTime();
  const factory = vi.fn(() => ({ read: () => 1 }));
  const { subscribe, listen, reopen, api } = shared('numbered', factory)(42 as never);

  for (const use of [() => subscribe(vi.fn()), () => listen(vi.fn()), () => reopen()]) {
    warn.mockClear();
    use();
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/must be a string.*String\(/)]]);
  }
  await expect(api.read()).rejects.toThrow('must be a string');
  await pass(1000);
  expect(factory).not.toHaveBeenCalled();
});

it.each([null, undefined])('H11a: is quiet while the key is %s before a login', (key) => {
  const { warn } = fakeTabsAndTime();
  const inbox = shared(`waiting-${key}`, () => undefined);
  inbox(42 as never);
  inbox(key as never).subscribe(vi.fn());
  expect(warn).not.toHaveBeenCalled();
  expect(inbox(key as never).getSnapshot().error?.message).toContain('the key is missing');
});
