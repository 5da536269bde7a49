import { combine, join, type Transport } from '@doyen/core';
import { broadcastChannel } from '@doyen/core/transport';
import { webrtc } from '@doyen/webrtc';
import { joinRoom } from '../../../src/index.ts';

const connections: RTCPeerConnection[] = [];

globalThis.RTCPeerConnection = class extends RTCPeerConnection {
  constructor(configuration?: RTCConfiguration) {
    super(configuration);
    connections.push(this);
  }
};

/** Forwards nothing but the documented interface. Its transport starts once `gate` resolves. */
const wrap = (inner: Transport, gate: Promise<void> = Promise.resolve()): Transport => ({
  start: (handler, options) => void gate.then(() => inner.start(handler, { ...options })),
  send: (peer, bytes, lane) => inner.send(peer, bytes, lane),
  close: () => inner.close(),
});

let node: Awaited<ReturnType<typeof join>>;
let openGate: () => void;

const app = {
  async joinRoom(options: { signaling: string; user: string }): Promise<void> {
    ({ node } = await joinRoom({
      cluster: 'room',
      secret: 'none',
      initial: {},
      actions: {},
      ...options,
    }));
  },
  /** Joins with nested and wrapped transports, whose channel waits for `startChannel()`. */
  async joinWithoutChannel(signaling: string): Promise<void> {
    const gate = new Promise<void>((resolve) => {
      openGate = resolve;
    });
    const channel = combine(wrap(broadcastChannel(), gate));
    const transport = combine(channel, wrap(combine(webrtc({ signaling, secret: 'none' }))));
    node = await join({ cluster: 'room', transport });
  },
  startChannel: () => openGate(),
  look: () => ({
    connections: connections.filter(({ signalingState }) => signalingState !== 'closed').length,
    direct: node.members.filter(({ link, status }) => link === 'direct' && status === 'alive')
      .length,
    unreachable: node.inspect().unreachable.length,
  }),
};

export type SiblingsApp = typeof app;

Object.assign(globalThis, { app });
