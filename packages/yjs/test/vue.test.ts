import { join, MemoryNetwork, memory, type Term } from '@doyen/core';
import { httpFence, memoryFence, storeFence } from '@doyen/core/fence';
import { eventStream, service } from '@doyen/core/service';
import { shared } from '@doyen/core/shared';
import { memoryStore } from '@doyen/core/store';
import { fakeTabs } from '@doyen/core/testing';
import { broadcastChannel } from '@doyen/core/transport';
import { websocket } from '@doyen/core/websocket';
import { replicated } from '@doyen/room/replicated';
import { expect, onTestFinished, test } from 'vitest';
import { isReactive, reactive } from 'vue';
import * as Y from 'yjs';
import { doyenProvider } from '../src/index.ts';

test("handles work inside Vue's reactive()", async () => {
  onTestFinished(fakeTabs().close);
  const network = new MemoryNetwork();
  const transport = memory({ network });
  const node = await join({ cluster: 'vue', transport });
  onTestFinished(() => node.leave());
  const store = memoryStore();
  const methods = () => ({
    async *count() {
      yield 1;
    },
  });
  const handles = reactive({
    network,
    transport,
    broadcast: broadcastChannel(),
    websocket: websocket({ secret: 'none' }),
    node,
    leadership: node.leadership,
    term: await new Promise<Term>((resolve) => void node.leadership.lead(resolve)),
    channel: node.channel('chat'),
    state: replicated(node, 'state', {}, { actions: {} }),
    service: service(node, 'counter', methods),
    shared: shared('counter', methods, { keyed: false }),
    events: eventStream(() => () => undefined)[Symbol.asyncIterator](),
    store,
    journal: store.journal('journal'),
    memoryFence: memoryFence(),
    storeFence: storeFence({ store }),
    httpFence: httpFence({ url: 'https://example.com' }),
    provider: doyenProvider(new Y.Doc(), { node, room: 'a' }),
  });

  // A plain object works behind a proxy, but the methods of a class cannot reach its private
  // fields.
  const broken = Object.entries(handles).filter(
    ([, handle]) => isReactive(handle) && handle.constructor !== Object,
  );
  expect(broken.map(([name]) => name)).toEqual([]);
  for (const api of [handles.service, handles.shared.api]) {
    const stream = reactive(api.count()[Symbol.asyncIterator]());
    expect(await stream.next()).toEqual({ done: false, value: 1 });
  }
  handles.provider.destroy();
  expect(handles.provider.status).toBe('disconnected');
});
