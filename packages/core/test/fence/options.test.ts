import { describe, expect, test } from 'vitest';
import {
  fetchGuard,
  httpFence,
  indexedDbFence,
  memoryFence,
  nodeGuard,
  redisFence,
  storeFence,
} from '../../src/fence/index.ts';
import { memoryStore } from '../../src/store/index.ts';
import { token } from './token.ts';

const fence = memoryFence();
const handler = () => new Response();

describe('fence arguments', () => {
  test.each<[string, () => unknown, string]>([
    ['null options', () => memoryFence(null as never), 'options must be an object, got null'],
    ['missing store', () => storeFence({} as never), 'store must be an object with read, write'],
    ['missing url', () => httpFence({} as never), 'url must be a string or URL, got undefined'],
    [
      'invalid fetch',
      () => httpFence({ url: 'http://a', fetch: 5 as never }),
      'fetch must be a function, got 5',
    ],
    [
      'missing client',
      () => redisFence({ key: 'a' } as never),
      'client must be an object with call or sendCommand',
    ],
    [
      'unknown memoryFence option',
      () => memoryFence({ clusters: 'a' } as never),
      'unknown option "clusters"',
    ],
    [
      'unknown storeFence option',
      () => storeFence({ store: memoryStore(), resource: 'a' } as never),
      'unknown option "resource"',
    ],
    [
      'unknown httpFence option',
      () => httpFence({ url: 'http://a', cluster: 'a' } as never),
      'unknown option "cluster"',
    ],
    [
      'unknown nodeGuard option',
      () => nodeGuard({ fence, maxBodySize: 1 } as never, () => undefined),
      'unknown option "maxBodySize"',
    ],
    [
      'non-string cluster',
      () => memoryFence({ cluster: 5 as never }),
      'cluster must be 1 to 128 bytes of UTF-8 without control characters, got 5',
    ],
    [
      'missing database',
      () => indexedDbFence({ stores: [] } as never),
      'database must be an object with transaction, got undefined',
    ],
    [
      'non-numeric maxBodyBytes',
      () => fetchGuard({ fence, authorize: () => true, maxBodyBytes: '1' as never }, handler),
      'maxBodyBytes must be 0 or more, got "1"',
    ],
    [
      'missing fence',
      () => fetchGuard({} as never, handler),
      'fence must be an object with open, admit, highestEpoch',
    ],
    [
      'missing fetchGuard handler',
      () => fetchGuard({ fence, authorize: () => true }, undefined as never),
      'handler must be a function, got undefined',
    ],
    [
      'invalid nodeGuard handler',
      () => nodeGuard({ fence, authorize: () => true }, 'GET' as never),
      'handler must be a function, got "GET"',
    ],
  ])(
    'X3: construction throws an error that names the invalid argument: %s',
    (_what, make, message) => {
      expect(make).toThrow(TypeError);
      expect(make).toThrow(message);
    },
  );

  test.each([
    ['in memory', () => memoryFence()],
    ['in a store', () => storeFence({ store: memoryStore() })],
  ])(
    'X1, X2: an invalid effect is rejected without raising the high-water mark %s',
    async (_kind, make) => {
      const untouched = make();
      await expect(untouched.admit(token(7), 'write' as never)).rejects.toThrow(
        'effect must be a function, got "write"',
      );
      expect(await untouched.highestEpoch()).toBe(0);
    },
  );
});
