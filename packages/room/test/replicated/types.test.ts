// The compiler checks these tests. At run time they only open the states.
import { expectTypeOf, test } from 'vitest';
import {
  type ActionContext,
  type ActionOptions,
  type Actions,
  type Immutable,
  type RolledBackCall,
  replicated,
} from '../../src/replicated/index.ts';
import { simulateMode } from './room.ts';

const node = simulateMode('tabs', { nodes: 1 }).node('n1');

test('infers the draft, the context, the value and the events', () => {
  const initial = { sold: {} as Record<string, string> };
  const seats = replicated(node, 'seats', initial, {
    actions: {
      buy(draft, seat: string, call) {
        expectTypeOf(draft.sold).toEqualTypeOf<Record<string, string>>();
        expectTypeOf(call).toEqualTypeOf<ActionContext>();
        if (draft.sold[seat]) throw new Error('Seat taken');
        draft.sold[seat] = call.from.id;
      },
    },
  });
  expectTypeOf(seats.actions).toEqualTypeOf<{
    readonly buy: (input: string, options?: ActionOptions) => Promise<void>;
  }>();
  expectTypeOf(seats.value).toEqualTypeOf<{ readonly sold: Readonly<Record<string, string>> }>();
  seats.addEventListener('rollback', ({ previous, calls }) => {
    expectTypeOf(previous).toEqualTypeOf(seats.value);
    expectTypeOf(calls).toEqualTypeOf<readonly RolledBackCall<'buy', string>[]>();
  });
});

test('infers results, and which inputs are optional', () => {
  const initial = { count: 0 };
  const { actions } = replicated(node, 'counter', initial, {
    actions: {
      sync: () => undefined,
      read: (draft) => draft.count,
      optional: (draft, by?: number) => draft.count + (by ?? 1),
      defaulted: (draft, by: number = 1) => draft.count + by,
      caller: (_draft, _input: undefined, call) => call.from.id,
      unannotated: (_draft, _input, call) => call.now,
      union: (_draft, input: string | null) => ({ input }),
    },
  });
  type Optional<Input, Result> = (input?: Input, options?: ActionOptions) => Promise<Result>;
  expectTypeOf(actions.sync).toEqualTypeOf<Optional<undefined, undefined>>();
  expectTypeOf(actions.read).toEqualTypeOf<Optional<undefined, number>>();
  expectTypeOf(actions.optional).toEqualTypeOf<Optional<number, number>>();
  expectTypeOf(actions.defaulted).toEqualTypeOf<Optional<number, number>>();
  expectTypeOf(actions.caller).toEqualTypeOf<Optional<undefined, string>>();
  expectTypeOf(actions.unannotated).toBeCallableWith();
  expectTypeOf(actions.union).parameter(0).toEqualTypeOf<string | null>();
  expectTypeOf(actions.union).returns.resolves.toEqualTypeOf<{ input: string | null }>();
});

interface Tree {
  readonly name: string;
  readonly children: readonly Tree[];
}
const root: Tree = { name: 'root', children: [] };

test('accepts a recursive, read-only interface', () => {
  const tree = replicated(node, 'tree', root, {
    actions: {
      add(draft, name: string) {
        draft.children[0]?.children.push({ name, children: [] });
        return draft.children;
      },
    },
  });
  expectTypeOf(tree.value).toExtend<Tree>();
  expectTypeOf(tree.actions.add).returns.resolves.toExtend<readonly Tree[]>();
});

test('accepts a recursive JSON type', () => {
  type Json = null | boolean | number | string | Json[] | { [key: string]: Json };
  const settings = replicated(node, 'settings', {} as Record<string, Json>, {
    actions: {
      set(draft, { key, value }: { key: string; value: Json }) {
        draft[key] = value;
      },
      get: (draft, key: string): Json | undefined => draft[key],
    },
  });
  expectTypeOf(
    Object.values(settings.value).filter((item) => typeof item === 'string'),
  ).toEqualTypeOf<string[]>();
});

test('the value keeps tuples, branded strings and unknown fields', () => {
  type Id = string & { brand: 'id' };
  expectTypeOf<Immutable<[Id, unknown, number[]]>>().toEqualTypeOf<
    readonly [Id, unknown, readonly number[]]
  >();
});

test('accepts actions that are declared separately', () => {
  const actions = { rename: (draft, name: string) => draft.name + name } satisfies Actions<Tree>;
  const tree = replicated(node, 'separate', root, { actions });
  expectTypeOf(tree.actions.rename).returns.toEqualTypeOf<Promise<string>>();
});

test('rejects actions and migrations for another shape', () => {
  // @ts-expect-error: the state has no `size`.
  replicated(node, 'wrong', root, { actions: { read: (draft) => draft.size } });
  // @ts-expect-error: `children` is missing.
  replicated(node, 'wrong', root, { actions: {}, migrate: () => ({ name: '' }) });
});
