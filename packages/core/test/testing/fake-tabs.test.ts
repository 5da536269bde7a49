import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { join } from '../../src/engines/tabs/index.ts';
import { expose, inWorker, type SharedContext, shared } from '../../src/features/shared/index.ts';
import { type FakeTabs, fakeTabs } from '../../src/testing/index.ts';

const signals: AbortSignal[] = [];
const factory = expose(({ previous, publish, signal }: SharedContext<string>) => {
  signals.push(signal);
  return {
    set: (text: string) => publish(text),
    inherited: () => previous,
    never: () => new Promise<void>(() => undefined),
  };
});
const note = shared(
  'fake-note',
  inWorker<typeof factory>(() => new Worker('note.js')),
  { keyed: false, initial: '' },
);

let tabs: FakeTabs;
beforeEach(() => {
  signals.length = 0;
  tabs = fakeTabs();
  tabs.stub(note, factory);
});
afterEach(async () => {
  await tabs.close();
  vi.useRealTimers();
});

test.each(['close', 'crash'] as const)(
  '%s() interrupts calls and fails over with the value',
  async (end) => {
    const other = tabs.open();
    const remote = await other.use(note);
    note.subscribe(() => undefined);
    const interrupted = note.api.never();
    await note.api.set('kept');
    expect(remote.getSnapshot()).toMatchObject({ value: 'kept', isLeader: true });
    other[end]();
    await expect(interrupted).rejects.toMatchObject({ code: 'interrupted' });
    expect(await note.api.inherited()).toBe('kept');
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
  },
);

test('the next browser has no values, subscribers or stubs, even without close()', async () => {
  const listener = vi.fn();
  note.subscribe(listener);
  await note.api.set('old');
  tabs = fakeTabs();
  listener.mockClear();
  expect(note.getSnapshot()).toBe(note.getServerSnapshot());
  await expect(note.api.inherited()).rejects.toMatchObject({ code: 'worker-failed' });
  expect(listener).not.toHaveBeenCalled();
});

test('works under fake timers, and close() leaves nothing behind', async () => {
  vi.useFakeTimers();
  await tabs.open().use(note);
  const unawaited = note.api.set('late');
  await tabs.close();
  await unawaited;
  expect(vi.getTimerCount()).toBe(0);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  await expect(join({ cluster: 'real' })).rejects.toMatchObject({ code: 'unsupported' });
  await expect(note.api.inherited()).rejects.toThrow('fakeTabs()');
});

test('rejects anything but a resource', () => {
  expect(() => tabs.stub({} as typeof note, factory)).toThrow('must come from shared()');
});
