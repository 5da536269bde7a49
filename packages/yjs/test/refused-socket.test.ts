import { join, MemoryNetwork, memory } from '@doyen/core';
import { describe, expect, onTestFinished, test } from 'vitest';
import * as Y from 'yjs';
import { hocuspocusProvider } from '../src/hocuspocus.ts';
import { doyenProvider } from '../src/index.ts';

/** Like the built-in WebSocket of Node 22 when the server is down: it stays connecting, and never closes. */
class RefusedSocket {
  readonly readyState = 0;
  onerror: ((event: Event) => void) | null = null;

  constructor() {
    setTimeout(() => this.onerror?.(new Event('error')));
  }

  close(): void {
    this.onerror?.(new Event('error'));
  }
}

describe.each([
  ['y-websocket', doyenProvider],
  ['Hocuspocus', hocuspocusProvider],
])('%s', (_, createProvider) => {
  test('Y13: keeps trying if a refused socket fires no close event', async () => {
    const transport = memory({ network: new MemoryNetwork() });
    const node = await join({ cluster: 'refused', transport, joinGraceMs: 50 });
    onTestFinished(() => node.leave());
    const options = { node, room: 'room', url: 'ws://127.0.0.1', WebSocket: RefusedSocket };
    const provider = createProvider(new Y.Doc(), options);
    const codes: unknown[] = [];
    provider.on('connection-close', (event) => codes.push(event?.code));
    await expect.poll(() => codes.slice(0, 2), { timeout: 10_000 }).toEqual([1006, 1006]);
  });
});
