import { describe, it } from 'vitest';
import { transportContract } from '../../../src/testing/index.ts';
import { ListeningEndpoint } from './listening-endpoint.ts';

transportContract({
  suite: {
    describe: (title, body) => describe(`websocket: ${title}`, body),
    it: (title, body, timeoutMs) => it(`W8: ${title}`, body, timeoutMs),
  },
  setup: async () => {
    const endpoint = await ListeningEndpoint.open();
    const ends = [endpoint.listener];
    return { endpoint, transport: () => ends.shift() ?? endpoint.dialer() };
  },
  teardown: ({ endpoint }) => endpoint.close(),
  capabilities: { maxBytes: 16 * 1024 * 1024, quietMs: 100 },
});
