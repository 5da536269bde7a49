import { setTimeout as sleep } from 'node:timers/promises';
import { describe, test } from 'vitest';
import { WebSocket } from 'ws';
import { type End, exchange, openRoom, type Room, watchedRtc, watchedSockets } from './room.ts';

const it = test.extend<{ room: Room }>({
  room: async ({ task: _ }, use) => {
    const room = await openRoom();
    await use(room);
    await room.close();
  },
});

/**
 * WebRTC for the offering end, whose first channel can be made to drop frames while ICE stays
 * connected.
 */
function breakableRtc() {
  const { rtc, connections } = watchedRtc();
  const channels: RTCDataChannel[] = [];
  class Breakable extends rtc.RTCPeerConnection {
    override createDataChannel(label: string, options?: RTCDataChannelInit) {
      const channel = super.createDataChannel(label, options);
      channels.push(channel);
      return channel;
    }
  }
  const breakPath = () =>
    Object.assign(channels[0] as RTCDataChannel, { send: () => undefined, onmessage: null });
  return { rtc: { ...rtc, RTCPeerConnection: Breakable }, connections, breakPath };
}

const untilReplaced = (end: End) =>
  end.until('a new link', () => end.recorder.of('linkUp').length === 2, 12_000);

describe.concurrent('link repair', () => {
  it('W10: replaces a link that goes silent', async ({ room, expect }) => {
    const { rtc, breakPath } = breakableRtc();
    const [a, b] = await room.pair({}, { rtc });
    breakPath();
    await Promise.all([a, b].map(untilReplaced));
    await exchange(a, b);
    expect([...a.faults, ...b.faults]).not.toContain('peer-unreachable');
  });

  it.for(['a', 'b'])(
    'W10: also replaces the silent signaling socket of %s',
    async (id, { room }) => {
      const { rtc, breakPath } = breakableRtc();
      const watched = watchedSockets();
      const socketOf = (end: string) => (end === id ? watched.WebSocket : WebSocket);
      const [a, b] = await room.pair(
        { WebSocket: socketOf('a') },
        { WebSocket: socketOf('b'), rtc },
      );
      const socket = watched.sockets[0] as WebSocket;
      socket.removeAllListeners('message');
      Object.assign(socket, { send: () => undefined, close: () => undefined });
      breakPath();
      await Promise.all([a, b].map(untilReplaced));
      await exchange(a, b);
      socket.terminate();
    },
  );

  it('W4d: close() stops waiting for a peer that does not answer', async ({ room }) => {
    const { rtc, breakPath } = breakableRtc();
    const [a, b] = await room.pair({}, { rtc });
    breakPath();
    await a.transport.close();
    await b.untilLinks(0);
  });

  it('W10: keeps an idle link, and does not deliver its pings', async ({ room, expect }) => {
    const { rtc, connections } = watchedRtc();
    const [a, b] = await room.pair({}, { rtc });
    await sleep(5_000);
    expect(connections).toHaveLength(1);
    expect([a, b].flatMap(({ recorder }) => recorder.of('message'))).toEqual([]);
  });
});

describe.concurrent('signaling hints', () => {
  const untilHint = (end: End, kind: string) =>
    end.until(kind, () => end.recorder.of('hint').some((hint) => hint.kind === kind));

  it('W11: a silent peer that never left the room is present', async ({ room }) => {
    const { rtc, breakPath } = breakableRtc();
    const ends = await room.pair({}, { rtc });
    breakPath();
    await Promise.all(ends.map((end) => untilHint(end, 'present')));
  });

  it('W11: no peer is present while the server is down', async ({ room, expect }) => {
    const { rtc, breakPath } = breakableRtc();
    const [a] = await room.pair({}, { rtc });
    await room.stopServer();
    await a.until('the fault', () => a.faults.includes('signaling-unreachable'));
    const before = a.recorder.of('hint');
    breakPath();
    await sleep(3_500);
    expect(a.recorder.of('hint')).toEqual(before);
  });

  it('W11: a peer is away even if its link has closed first', async ({ room, expect }) => {
    const watched = watchedSockets();
    const [a, b] = await room.pair({ WebSocket: watched.WebSocket });
    const { key } = b;
    const socket = watched.sockets[0] as WebSocket;
    Object.assign(socket, { send: () => undefined, close: () => undefined });
    await a.transport.close();
    await b.untilLinks(0);
    socket.terminate();
    await untilHint(b, 'away');
    expect(b.recorder.of('hint').at(-1)?.peer).toBe(key);
  });

  it('W11: a peer whose goodbye reaches only the server is away', async ({ room }) => {
    const watched = watchedSockets();
    const [, b] = await room.pair({ WebSocket: watched.WebSocket });
    watched.sockets[0]?.send('{"type":"bye"}');
    await untilHint(b, 'away');
  });
});
