import { createServer, type IncomingMessage } from 'node:http';
import { expectTypeOf, it } from 'vitest';
import {
  type Fence,
  type FunctionFence,
  fetchGuard,
  httpFence,
  indexedDbFence,
  memoryFence,
  minEpochOf,
  nodeGuard,
  redisFence,
} from '../../src/fence/index.ts';
import type { DoyenNode, JoinOptions } from '../../src/index.ts';
import { token } from './token.ts';

// These assertions are checked at compile time only.

it('admit() infers its result type from the effect', () => {
  const use = async (database: IDBDatabase): Promise<void> => {
    const memory = memoryFence();
    expectTypeOf(await memory.admit(token(1), () => 7)).toEqualTypeOf<number>();
    expectTypeOf(await memory.admit(token(1), async () => 'x')).toEqualTypeOf<string>();
    const indexed = indexedDbFence({ database, stores: ['list'] });
    const count = await indexed.admit(token(1), (transaction) => {
      expectTypeOf(transaction).toEqualTypeOf<IDBTransaction>();
      return 7;
    });
    expectTypeOf(count).toEqualTypeOf<number>();
    const http = httpFence({ url: 'http://resource.test/' });
    expectTypeOf(await http.admit(token(1), { method: 'PUT' })).toEqualTypeOf<Response>();
    const redis = redisFence({ client: { sendCommand: async () => [] }, key: 'k' });
    expectTypeOf(await redis.admit(token(1), [['INCR', 'n']])).toEqualTypeOf<readonly unknown[]>();
    // @ts-expect-error Redis runs commands, not functions.
    await redis.admit(token(1), () => 7);
  };
  expectTypeOf(use).toBeFunction();
});

it('every fence is assignable to Fence, and minEpochOf() to the minEpoch option', () => {
  const fences = (database: IDBDatabase): readonly Fence[] => [
    memoryFence(),
    indexedDbFence({ database, stores: [] }),
    httpFence({ url: 'http://resource.test/' }),
    redisFence({ client: { call: async () => [] }, key: 'k' }),
  ];
  expectTypeOf(fences).toBeFunction();
  expectTypeOf(minEpochOf(memoryFence())).toExtend<NonNullable<JoinOptions['minEpoch']>>();
});

it("a fence accepts a term's token", () => {
  const lead = (node: DoyenNode, fence: FunctionFence) =>
    node.leadership.lead(async ({ token }) => {
      await fence.open(token);
      await fence.admit(token, () => undefined);
    });
  expectTypeOf(lead).toBeFunction();
});

it('nodeGuard() returns a node:http request listener', () => {
  const serve = () =>
    createServer(
      nodeGuard(
        { fence: memoryFence(), authorize: () => true },
        async (request, response, guarded) => {
          expectTypeOf(request.url).toEqualTypeOf<string | undefined>();
          response.statusCode = guarded ? 201 : 200;
          response.end(guarded?.body);
        },
      ),
    );
  expectTypeOf(serve).toBeFunction();
});

it("a guard accepts an authorize callback typed for its server's requests", () => {
  const isLoggedIn = async ({ socket }: IncomingMessage) => socket.remoteAddress === '::1';
  const serve = () =>
    createServer(
      nodeGuard({ fence: memoryFence(), authorize: isLoggedIn }, (request) => {
        expectTypeOf(request).toEqualTypeOf<IncomingMessage>();
      }),
    );
  expectTypeOf(serve).toBeFunction();
  const isSecure = ({ url }: Request) => url.startsWith('https:');
  const handle = () =>
    fetchGuard({ fence: memoryFence(), authorize: isSecure }, () => new Response());
  expectTypeOf(handle).toBeFunction();
});
