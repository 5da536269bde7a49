import { webrtc } from '../../../../../webrtc/src/index.ts';
import { service } from '../../../../src/features/service/index.ts';
import { state } from '../../../../src/features/service/state.ts';
import { join } from '../../../../src/index.ts';

let held: (() => void)[] | null = null;

// Browsers' offline emulation does not affect WebRTC. Like SCTP in an outage, this delays messages.
const { send } = RTCDataChannel.prototype;
RTCDataChannel.prototype.send = function (this: RTCDataChannel, data: unknown) {
  const copy = structuredClone(data);
  const deliver = () => this.readyState === 'open' && Reflect.apply(send, this, [copy]);
  if (held) held.push(deliver);
  else deliver();
};

async function enter(id: string, signaling: string, nodeCount: number | null) {
  const transport = webrtc({ signaling, secret: 'none', iceServers: [] });
  const start = transport.start.bind(transport);
  transport.start = (handler, options) => {
    const message: typeof handler.message = (peer, bytes) => {
      const copy = bytes.slice();
      if (held) held.push(() => handler.message(peer, copy));
      else handler.message(peer, copy);
    };
    start({ ...handler, message }, options);
  };
  // The long timeouts keep a slow machine from causing extra elections.
  const detection = { suspicionMs: 8000, minLeaderSuspicionMs: 6000 };
  const node = await join({ cluster: 'room', id, transport, detection, joinGraceMs: 20_000 });
  const topic = state(node, 'topic', '');
  const api = service(node, 'topic', (term) => ({ set: (text: string) => topic.set(term, text) }));
  const lost: string[] = [];
  if (nodeCount !== null) node.leadership.setTiebreaker(() => ({ nodeCount, createdAt: 1 }));
  node.leadership.addEventListener('change', ({ reason }) => {
    if (reason === 'merged') lost.push(topic.value);
  });
  await topic.ready();
  const status = () => ({ leader: node.leadership.current?.id, topic: topic.value, lost });
  const room = { api, status };
  Object.assign(globalThis, { room });
  return room;
}

const app = {
  enter,
  disconnect(): void {
    held = [];
  },
  reconnect(): void {
    for (const deliver of held ?? []) deliver();
    held = null;
  },
};
Object.assign(globalThis, { app });

export type App = typeof app;
export type Room = Awaited<ReturnType<typeof enter>>;
