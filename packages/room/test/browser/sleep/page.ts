import { defineRoom, joinRoom } from '../../../src/index.ts';

// Chromium's offline mode does not affect WebRTC, so the page drops those messages itself.
let isOffline = false;
const { send } = RTCDataChannel.prototype;
RTCDataChannel.prototype.send = function (this: RTCDataChannel, data: unknown) {
  if (!isOffline) Reflect.apply(send, this, [data]);
};

const { createDataChannel } = RTCPeerConnection.prototype;
RTCPeerConnection.prototype.createDataChannel = function (this: RTCPeerConnection, ...args) {
  const channel: RTCDataChannel = Reflect.apply(createDataChannel, this, args);
  channel.addEventListener('message', (event) => isOffline && event.stopImmediatePropagation());
  return channel;
};

const meeting = defineRoom({
  initial: { turn: 0, hands: 0 },
  actions: {
    advance(draft, turnMs: number, call) {
      draft.turn++;
      call.after(turnMs, 'advance', turnMs);
    },
    raise: (draft) => ++draft.hands,
  },
});

const app = {
  turns: [] as number[],
  setOffline(value: boolean): void {
    isOffline = value;
  },
  async join(signaling: string): Promise<void> {
    const room = await joinRoom({ ...meeting, cluster: 'meeting', secret: 'none', signaling });
    room.subscribe(({ turn }) => turn !== app.turns.at(-1) && app.turns.push(turn));
    Object.assign(globalThis, { room });
  },
};

Object.assign(globalThis, { app });
