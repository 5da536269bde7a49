import { describe, expect, it, onTestFinished } from 'vitest';
import type { WebSocket } from 'ws';
import { service } from '../../../src/features/service/index.ts';
import { state } from '../../../src/features/service/state.ts';
import { combine, type DoyenNode, join, type Term, type Transport } from '../../../src/index.ts';
import { ListeningEndpoint } from '../../transport/websocket/listening-endpoint.ts';

const EVENTUALLY = { timeout: 30_000, interval: 5 };

async function listen(): Promise<ListeningEndpoint> {
  const endpoint = await ListeningEndpoint.open();
  onTestFinished(() => endpoint.close());
  return endpoint;
}

/** Only the node named `leader` is a candidate, and a slow machine does not make it a suspect. */
async function start(id: string, transport: Transport): Promise<DoyenNode> {
  const node = await join({
    cluster: 'service',
    id,
    transport,
    candidate: id === 'leader',
    detection: { minLeaderSuspicionMs: 15_000 },
  });
  onTestFinished(() => node.leave());
  await node.leadership.waitForLeader();
  return node;
}

/** The server's end of the newest connection. */
function lastSocket(endpoint: ListeningEndpoint): WebSocket {
  return endpoint.sockets.at(-1) as WebSocket;
}

describe('services and state over real WebSockets', () => {
  it('L3: a call runs once when one route has a full buffer and another delivers it', async () => {
    const [hub, detour] = [await listen(), await listen()];
    const leader = await start('leader', hub.listener);
    await start('relay', combine(hub.dialer(), detour.listener));
    const transport = combine(hub.dialer(), detour.dialer());
    const send = transport.send.bind(transport);
    let drops = 0;
    transport.send = (...args) => {
      const result = send(...args);
      if (result === 'dropped') drops += 1;
      return result;
    };
    const caller = await start('caller', transport);
    const directLinks = () => caller.members.filter(({ link }) => link === 'direct');
    await expect.poll(directLinks, EVENTUALLY).toHaveLength(2);
    const started: number[] = [];
    const factory = () => ({
      upload: ({ id }: { id: number; bytes?: Uint8Array }) => void started.push(id),
    });
    service(leader, 'files', factory);
    const files = service(caller, 'files', factory);
    await files.upload({ id: 0 });

    // Fill the direct link with other traffic, so the test does not depend on how calls are paced.
    lastSocket(hub).pause();
    const filler = caller.channel('filler');
    for (let sent = 0; sent < 256 && drops === 0; sent += 1)
      filler.send('leader', new Uint8Array(250_000));
    expect(drops).toBeGreaterThan(0);
    // The backlog stays on its link for 10 s (M14c). calls.test.ts times that wait on a virtual
    // clock.
    await new Promise((resolve) => leader.channel('filler').addEventListener('message', resolve));
    drops = 0;
    const ids = [1, 2, 3, 4, 5, 6, 7, 8];
    const bytes = new Uint8Array(1_000_000);
    const results = await Promise.allSettled(ids.map((id) => files.upload({ id, bytes })));
    expect(drops).toBeGreaterThan(0);
    lastSocket(hub).resume();
    await files.upload({ id: 9 });

    expect(results.filter(({ status }) => status === 'rejected')).toEqual([]);
    expect(started).toEqual([0, ...ids, 9]);
  });

  it('L2: a retried call that was lost in a reconnect starts before later calls', async () => {
    const hub = await listen();
    const leader = await start('leader', hub.listener);
    const caller = await start('caller', hub.dialer());
    const started: number[] = [];
    const factory = () => ({ put: (value: number) => void started.push(value) });
    service(leader, 'db', factory);
    const db = service(caller, 'db', factory, { idempotent: ['put'] });
    await db.put(0);

    const socket = lastSocket(hub);
    socket.terminate();
    // The caller has not noticed yet, so the first of these calls goes into the dead socket.
    const calls = [db.put(1)];
    await expect
      .poll(
        () => {
          calls.push(db.put(calls.length + 1));
          return started.length;
        },
        { ...EVENTUALLY, interval: 50 },
      )
      .toBeGreaterThan(1);
    await Promise.all(calls);

    expect(lastSocket(hub)).not.toBe(socket);
    expect(started).toEqual([0, ...calls.map((_, index) => index + 1)]);
  });

  it('L9: the last value arrives even if it was lost in a reconnect', async () => {
    const hub = await listen();
    const leader = await start('leader', hub.listener);
    const follower = await start('follower', hub.dialer());
    const [source, replica] = [
      state(leader, 'status', 'initial'),
      state(follower, 'status', 'initial'),
    ];
    const term = await new Promise<Term>((resolve) => void leader.leadership.lead(resolve));
    source.set(term, 'old');
    await expect.poll(() => replica.value, EVENTUALLY).toBe('old');

    lastSocket(hub).terminate();
    source.set(term, 'new');
    await expect.poll(() => replica.value, EVENTUALLY).toBe('new');
  });
});
