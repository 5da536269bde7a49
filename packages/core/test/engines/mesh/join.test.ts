import { afterEach, expect, it } from 'vitest';
import {
  type DoyenNode,
  join,
  MemoryNetwork,
  memory,
  oldestNode,
  type Transport,
} from '../../../src/index.ts';

const nodes: DoyenNode[] = [];

async function joined(...args: Parameters<typeof join>): Promise<DoyenNode> {
  const node = await join(...args);
  nodes.push(node);
  return node;
}

afterEach(async () => {
  await Promise.all(nodes.splice(0).map((node) => node.leave()));
});

it('E1: two nodes of one process elect the older one', async () => {
  const network = new MemoryNetwork();
  const options = { cluster: 'c', election: oldestNode() };
  const a = await joined({ ...options, transport: memory({ network }), startedAt: 1 });
  const b = await joined({ ...options, transport: memory({ network }), startedAt: 2 });
  const signal = AbortSignal.timeout(5000);
  await Promise.all([a.ready({ signal }), b.ready({ signal })]);
  expect((await b.leadership.waitForLeader({ signal })).id).toBe(a.id);
  expect(a.leadership.isSelf).toBe(true);
});

it('rejects with the reason of an already aborted signal', async () => {
  const transport = memory();
  const signal = AbortSignal.abort('not now');
  await expect(join({ cluster: 'c', transport, signal })).rejects.toBe('not now');
});

it('rejects without starting the transport when aborted while joining', async () => {
  let isStarted = false;
  const transport: Transport = {
    start: () => {
      isStarted = true;
    },
    send: () => 'dropped',
    close: async () => undefined,
  };
  const controller = new AbortController();
  const joining = join({ cluster: 'c', transport, signal: controller.signal });
  controller.abort('unmounted');
  await expect(joining).rejects.toBe('unmounted');
  expect(isStarted).toBe(false);
});

it('M7: aborting after join() leaves the cluster, and the id can rejoin', async () => {
  const network = new MemoryNetwork();
  const controller = new AbortController();
  const { signal } = controller;
  const first = await joined({ cluster: 'c', id: 'a', transport: memory({ network }), signal });
  controller.abort();
  const second = await joined({ cluster: 'c', id: 'a', transport: memory({ network }) });
  await second.ready({ signal: AbortSignal.timeout(5000) });
  await first.leave();
  expect([first.state, second.state]).toEqual(['left', 'joined']);
  expect(first.instance).not.toBe(second.instance);
});

it('a node can be disposed of', async () => {
  const node = await join({ cluster: 'c', transport: memory({ network: new MemoryNetwork() }) });
  {
    await using disposed = node;
    await disposed.ready();
  }
  expect(node.state).toBe('left');
});
