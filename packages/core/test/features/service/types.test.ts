import { expectTypeOf, it } from 'vitest';
import type {
  CallContext,
  CallOptions,
  Service,
  StreamOptions,
} from '../../../src/features/service/index.ts';
import { service } from '../../../src/features/service/index.ts';
import { simulate } from '../../../src/testing/simulator/simulate.ts';

interface Methods {
  query(input: { sql: string }, call: CallContext): Promise<number[]>;
  now(): Date;
  find(name?: string): string | undefined;
  fail(): never;
  any(input: number): unknown;
  watch(input: string): AsyncGenerator<string, void>;
  later(): Promise<AsyncIterable<number>>;
}

it("L1: client method types are inferred from the factory's return type", () => {
  const db = {} as Service<Methods>;
  expectTypeOf(db.query).toEqualTypeOf<
    (input: { sql: string }, options?: CallOptions) => Promise<number[]>
  >();
  expectTypeOf(db.now).returns.toEqualTypeOf<Promise<Date>>();
  expectTypeOf(db.find).parameter(0).toEqualTypeOf<string | undefined>();
  expectTypeOf(db.find).returns.toEqualTypeOf<Promise<string | undefined>>();
  expectTypeOf(db.fail).returns.toEqualTypeOf<Promise<never>>();
  expectTypeOf(db.any).returns.toEqualTypeOf<Promise<unknown>>();
  expectTypeOf(db.watch).returns.toEqualTypeOf<AsyncIterable<string>>();
  expectTypeOf(db.watch).parameter(1).toEqualTypeOf<StreamOptions<string, string> | undefined>();
  expectTypeOf(db.later).returns.toEqualTypeOf<AsyncIterable<number>>();
});

it('L1: the call context is inferred', () => {
  const api = service(
    simulate({ seed: 1 }).node('n1'),
    's',
    async () => ({
      idOf: (_: number, call) => call.id,
      epoch: (_, { epoch }) => epoch,
    }),
    { idempotent: ['idOf'] },
  );
  expectTypeOf(api.idOf).toEqualTypeOf<(input: number, options?: CallOptions) => Promise<string>>();
  expectTypeOf(api.epoch).returns.toEqualTypeOf<Promise<number>>();
  const options = { idempotent: ['typo'] } as const;
  // @ts-expect-error: `idempotent` accepts only the service's methods.
  service(simulate({ seed: 1 }).node('n1'), 's', () => ({ ping: () => 1 }), options);
});
