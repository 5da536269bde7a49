import { transportContract } from '@doyen/core/testing';
import { describe, it } from 'vitest';
import { openRoom } from './room.ts';

transportContract({
  suite: { describe, it: (title, body, timeoutMs) => it(`W3: ${title}`, body, timeoutMs) },
  setup: openRoom,
  teardown: (room) => room.close(),
  // The timeout is generous: 16 MiB normally takes a second, but much longer under load.
  capabilities: { maxBytes: 16 * 1024 * 1024, eventTimeoutMs: 30_000, quietMs: 200 },
});
