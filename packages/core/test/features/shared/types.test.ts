import { expectTypeOf, it } from 'vitest';
import {
  type DoyenError,
  expose,
  inWorker,
  type SharedContext,
  shared,
} from '../../../src/features/shared/index.ts';

it('infers the value, the methods and the call context', () => {
  const inbox = shared(
    'inbox',
    async ({ key, publish, previous }) => ({
      send(text: string, call) {
        publish([...previous, text]);
        return key + call.id;
      },
      async *watch(after: number) {
        yield after + 1;
      },
    }),
    { keyed: true, initial: [] as string[], idempotent: ['watch'] },
  );
  const { api, getSnapshot } = inbox('ada');
  const snapshot = getSnapshot();
  expectTypeOf(snapshot.value).toEqualTypeOf<string[]>();
  expectTypeOf(api.send).returns.toEqualTypeOf<Promise<string>>();
  expectTypeOf(api.watch).returns.toEqualTypeOf<AsyncIterable<number>>();
  if (snapshot.status === 'error') expectTypeOf(snapshot.error).toEqualTypeOf<DoyenError>();
  expectTypeOf(inbox).not.toHaveProperty('api');
  class Store {
    size = 1;
    get = (key: string) => key;
  }
  expectTypeOf(shared('class', () => new Store(), { keyed: false }).api.get).returns.toEqualTypeOf<
    Promise<string>
  >();
});

it("infers through a worker's factory", () => {
  const factory = expose(({ previous }: SharedContext<string[]>) => ({
    count: () => previous.length,
  }));
  const worker = inWorker<typeof factory>(() => new Worker(''));
  const notes = shared('notes', worker, { keyed: false, initial: [], idempotent: ['count'] });
  expectTypeOf(notes.api.count).returns.toEqualTypeOf<Promise<number>>();
  expectTypeOf(notes.getSnapshot().value).toEqualTypeOf<string[]>();
  // @ts-expect-error `initial` is missing.
  shared('notes', worker, { keyed: false, version: 1 });
});

it('infers the events from the context, also through a worker', () => {
  const factory = ({ emit }: SharedContext<undefined, { text: string }>) => emit({ text: 'a' });
  const worker = inWorker<ReturnType<typeof expose<void, undefined, { text: string }>>>(
    () => new Worker(''),
  );
  for (const feed of [
    shared('feed', expose(factory), { keyed: false }),
    shared('worker', worker, { keyed: true })('a'),
  ])
    expectTypeOf(feed.listen).parameter(0).parameter(0).toEqualTypeOf<{ text: string }>();
  const untyped = shared('untyped', ({ emit }) => emit(1), { keyed: false });
  expectTypeOf(untyped.listen).parameter(0).parameter(0).toBeUnknown();
  // @ts-expect-error The event has another type.
  shared('wrong', ({ emit }: SharedContext<undefined, string>) => emit(1), { keyed: false });
});

it('rejects common mistakes at compile time', () => {
  // @ts-expect-error There is no method `b`.
  shared('typo', ({ key }) => ({ a: () => key }), { keyed: false, idempotent: ['b'] });
  // @ts-expect-error Publishing needs `initial`.
  shared('no-initial', ({ publish }) => publish(1), { keyed: false });
  // @ts-expect-error A method takes one input.
  shared('two-inputs', () => ({ add: (a: number, b: number) => a + b }), { keyed: false });
});

it('prefers an annotated context to a narrower initial value', () => {
  const list = shared('list', ({ publish }: SharedContext<string[]>) => publish(['a']), {
    keyed: false,
    initial: [],
  });
  expectTypeOf(list.getSnapshot().value).toEqualTypeOf<string[]>();
  const user = shared('user', (_: SharedContext<string | null>) => undefined, {
    keyed: false,
    initial: null,
  });
  expectTypeOf(user.getSnapshot().value).toEqualTypeOf<string | null>();
});

it('infers the value and no methods if the factory returns a cleanup function', () => {
  const clock = shared(
    'clock',
    async ({ publish }) => {
      const timer = setInterval(() => publish(Date.now()));
      return () => clearInterval(timer);
    },
    { keyed: false, initial: 0 },
  );
  expectTypeOf(clock.getSnapshot().value).toEqualTypeOf<number>();
  expectTypeOf<keyof typeof clock.api & string>().toBeNever();
});
