import { transportContract } from '@doyen/core/testing';
import { describe, expect, it } from 'vitest';
import { MemoryNetwork, type MemoryOptions, memory } from '../../src/transport/memory.ts';

describe('memory transport', () => {
  transportContract({
    suite: { describe, it },
    setup: () => {
      const network = new MemoryNetwork();
      return { transport: () => memory({ network }) };
    },
    capabilities: { maxBytes: 16 * 1024 * 1024 },
  });

  it.each<[unknown, string]>([
    [null, 'options must be an object, got null'],
    [{ network: 'lan' }, 'network must be a MemoryNetwork, got "lan"'],
    [{ net: new MemoryNetwork() }, 'unknown option "net"'],
  ])('rejects the invalid options %j', (options, message) => {
    expect(() => memory(options as MemoryOptions)).toThrow(TypeError);
    expect(() => memory(options as MemoryOptions)).toThrow(`memory(): ${message}`);
  });
});

it('transportContract() lists the valid capabilities', () => {
  const setup = () => ({ transport: () => memory() });
  const capabilities = { maxBytes: 65_536, timeoutMs: 1 };
  expect(() => transportContract({ suite: { describe, it }, setup, capabilities })).toThrow(
    'unknown option "timeoutMs". Valid options: maxBytes, eventTimeoutMs, quietMs.',
  );
});
