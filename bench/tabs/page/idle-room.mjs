import { joinRoom } from '@doyen/room';

const signaling = new URLSearchParams(location.search).get('signaling');
const connections = [];
const counts = { sends: 0, timers: 0 };

countCalls(RTCDataChannel.prototype, 'send', 'sends');
countCalls(globalThis, 'setTimeout', 'timers');
globalThis.RTCPeerConnection = class extends RTCPeerConnection {
  constructor(config) {
    // Both setups connect over this machine's own addresses, and never contact a STUN server.
    super({ ...config, iceServers: [] });
    connections.push(this);
  }
};

globalThis.bench = {
  counts,
  linkCount: () => connections.filter((each) => each.connectionState === 'connected').length,
  async room() {
    await joinRoom({ cluster: 'idle', signaling, secret: 'none', initial: {}, actions: {} });
  },
  /** Starts a bare link. Returns its offer, or its answer to `offer`. */
  async describe(offer) {
    const connection = new RTCPeerConnection();
    // The listener keeps the channel from being garbage collected.
    connection.createDataChannel('', { negotiated: true, id: 0 }).onmessage = () => undefined;
    const gathered = new Promise((resolve) => {
      connection.onicecandidate = ({ candidate }) => candidate || resolve();
    });
    if (offer) await connection.setRemoteDescription(offer);
    await connection.setLocalDescription();
    await gathered;
    return connection.localDescription.toJSON();
  },
  accept: (answer) => connections.at(-1).setRemoteDescription(answer),
};

function countCalls(target, method, name) {
  const original = target[method];
  target[method] = function (...args) {
    counts[name] += 1;
    return original.apply(this, args);
  };
}
