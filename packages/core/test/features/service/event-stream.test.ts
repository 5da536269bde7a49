import { expect, it, onTestFinished, vi } from 'vitest';
import { type EventStreamOptions, eventStream } from '../../../src/features/service/index.ts';

const DONE = { done: true, value: undefined };
const items = (...values: unknown[]) => values.map((value) => ({ done: false, value }));

function open(options?: EventStreamOptions, history: unknown[] = []) {
  const unsubscribe = vi.fn();
  const source = { emit: vi.fn(), fail: vi.fn(), end: vi.fn() };
  const stream = eventStream((emit, fail, end) => {
    Object.assign(source, { emit, fail, end });
    for (const item of history) emit(item);
    return unsubscribe;
  }, options);
  const iterator = stream[Symbol.asyncIterator]();
  const read = (length: number) => Promise.all(Array.from({ length }, () => iterator.next()));
  return { ...source, iterator, read, unsubscribe };
}

it('delivers buffered and awaited items in order', async () => {
  const { emit, read } = open({}, [1, undefined]);
  const results = read(4);
  emit(3);
  emit(4);
  expect(await results).toEqual(items(1, undefined, 3, 4));
});

it('subscribes once per loop, when it begins', () => {
  const subscribe = vi.fn(() => vi.fn());
  const stream = eventStream(subscribe);
  expect(subscribe).not.toHaveBeenCalled();
  stream[Symbol.asyncIterator]();
  stream[Symbol.asyncIterator]();
  expect(subscribe).toHaveBeenCalledTimes(2);
});

it('return() ends pending reads and unsubscribes once', async () => {
  const { iterator, read, unsubscribe } = open();
  const pending = read(2);
  await iterator.return?.();
  expect(await pending).toEqual([DONE, DONE]);
  await iterator.return?.();
  expect(unsubscribe).toHaveBeenCalledOnce();
});

it('return() discards buffered items and errors', async () => {
  const { iterator, fail } = open({}, [1]);
  fail(new Error('unread'));
  await iterator.return?.();
  expect(await iterator.next()).toEqual(DONE);
});

it('an overflow unsubscribes, delivers the buffer, and then throws', async () => {
  const { emit, read, unsubscribe } = open({ maxBuffered: 2 }, [1, 2]);
  expect(unsubscribe).not.toHaveBeenCalled();
  emit(3);
  expect(unsubscribe).toHaveBeenCalledOnce();
  expect(await read(2)).toEqual(items(1, 2));
  emit(4);
  await expect(read(1)).rejects.toMatchObject({ code: 'overflow' });
  expect(await read(1)).toEqual([DONE]);
});

it('unsubscribes from a source that overflows the default buffer while subscribing', () => {
  expect(open({}, Array(10_000)).unsubscribe).not.toHaveBeenCalled();
  expect(open({}, Array(10_001)).unsubscribe).toHaveBeenCalledOnce();
});

it('fail() rejects a pending read and unsubscribes', async () => {
  const { fail, read, unsubscribe } = open();
  const pending = read(1);
  fail(new Error('disconnected'));
  await expect(pending).rejects.toThrow('disconnected');
  expect(unsubscribe).toHaveBeenCalledOnce();
});

it('end() completes the loop after the buffered items, and unsubscribes', async () => {
  const { end, read, unsubscribe } = open({}, [1]);
  // As many libraries do, this source also reports its end when it is unsubscribed.
  unsubscribe.mockImplementation(end);
  end();
  expect(await read(2)).toEqual([...items(1), DONE]);
  expect(unsubscribe).toHaveBeenCalledOnce();
});

it.each(['emit', 'fail', 'end'] as const)(
  '%s() after end() fails a waiting reader',
  async (name) => {
    const source = open();
    const pending = source.read(1);
    source.end();
    source[name](2);
    await expect(pending).rejects.toMatchObject({ code: 'invalid-state' });
  },
);

it('an item after the reader has finished is logged once', async () => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const { emit, end, read } = open();
  end();
  expect(await read(1)).toEqual([DONE]);
  emit(1);
  emit(2);
  expect(warn.mock.calls).toEqual([
    ['[doyen]', expect.objectContaining({ code: 'invalid-state' })],
  ]);
});

it('unsubscribes once an asynchronous subscription that was canceled has finished', async () => {
  const unsubscribe = vi.fn();
  const iterator = eventStream(async (emit) => {
    emit(1);
    await new Promise((resolve) => setTimeout(resolve));
    return unsubscribe;
  })[Symbol.asyncIterator]();
  expect([await iterator.next()]).toEqual(items(1));
  await iterator.return?.();
  await vi.waitFor(() => expect(unsubscribe).toHaveBeenCalledOnce());
});

it.each([
  [() => Promise.reject(new Error('denied')), 'denied'],
  [async () => undefined as never, 'result of subscribe must be a function'],
])('a failed asynchronous subscription rejects the read', async (subscribe, message) => {
  await expect(eventStream(subscribe)[Symbol.asyncIterator]().next()).rejects.toThrow(message);
});

it('rejects invalid arguments and a missing unsubscribe function', () => {
  expect(() => eventStream(null as never)).toThrow(TypeError);
  expect(() => open({ maxBuffered: 0 })).toThrow(RangeError);
  const stream = eventStream(() => undefined as never);
  expect(() => stream[Symbol.asyncIterator]()).toThrow('result of subscribe must be a function');
});
