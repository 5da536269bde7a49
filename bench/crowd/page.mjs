// Each contender resolves once the host has confirmed this page's seat. The host has seat 0.
import { joinRoom } from '@doyen/room';
import { Peer } from 'peerjs';
import { getRelaySockets, joinRoom as joinTrystero } from 'trystero';
import { barePresence, moveCursor } from './cursor.mjs';

const HOST = 0;
const { peerPort, relayPort, nostrPort } = Object.fromEntries(new URLSearchParams(location.search));
const contenders = {
  'joinRoom()': enterRoom,
  'bare mesh': enterMesh,
  PeerJS: enterPeerJs,
  Trystero: enterTrystero,
};
const sentAt = [];
let openPresence;

const { send } = RTCDataChannel.prototype;
RTCDataChannel.prototype.send = function (data) {
  sentAt.push(Date.now());
  send.call(this, data);
};

globalThis.bench = {
  /** Resolves with the wall-clock time of the confirmation, or with `Infinity` after `limitMs`. */
  enter: ({ name, limitMs, ...options }) =>
    new Promise((resolve, reject) => {
      setTimeout(resolve, limitMs, Infinity);
      contenders[name](options).then(() => resolve(Date.now()), reject);
    }),
  async move(ms) {
    const before = sentAt.length;
    return { ...(await moveCursor(openPresence(), ms)), sent: sentAt.length - before };
  },
  countSentBy: (time) => sentAt.filter((at) => at <= time).length,
};

async function enterRoom({ seat, secret }) {
  const room = await joinRoom({
    cluster: 'cinema',
    secret,
    signaling: `ws://${location.host}/v1`,
    initial: { sold: {} },
    actions: {
      buy(draft, wanted, call) {
        draft.sold[wanted] = call.from.user;
      },
    },
  });
  openPresence = () => room.presence;
  await room.actions.buy(seat);
  // A guest that has hosted a room of its own is not done until the two have merged.
  while (!(room.value.sold[HOST] && room.value.sold[seat]))
    await new Promise((resolve) => setTimeout(resolve, 10));
}

function enterMesh({ seat, secret }) {
  const { promise, resolve } = Promise.withResolvers();
  const socket = new WebSocket(`ws://${location.hostname}:${relayPort}/${secret}`);
  const post = (to, signal) => socket.send(JSON.stringify({ to, ...signal }));
  const connections = [];
  const channels = [];
  openPresence = () => barePresence(channels);
  const connect = (other) => {
    const connection = new RTCPeerConnection();
    connection.onicecandidate = ({ candidate }) => candidate && post(other, { candidate });
    const channel = connection.createDataChannel('', { negotiated: true, id: 0 });
    channel.onopen = () => {
      channels.push(channel);
      if (other === HOST) channel.send(seat);
    };
    channel.onmessage = ({ data }) => {
      if (seat === HOST) for (const each of channels) each.send(data);
      else if (Number(data) === seat) resolve();
    };
    return connection;
  };
  socket.onmessage = async ({ data }) => {
    const { from, candidate, description } = JSON.parse(data);
    connections[from] ??= connect(from);
    const connection = connections[from];
    if (candidate) return connection.addIceCandidate(candidate);
    if (description) await connection.setRemoteDescription(description);
    if (description?.type === 'answer') return;
    await connection.setLocalDescription();
    post(from, { description: connection.localDescription });
  };
  if (seat === HOST) socket.onopen = resolve;
  return promise;
}

function enterTrystero({ seat, secret }) {
  const { promise, resolve } = Promise.withResolvers();
  const url = `ws://${location.hostname}:${nostrPort}`;
  const network = { relayConfig: { urls: [url] }, rtcConfig: { iceServers: [] } };
  const room = joinTrystero({ appId: 'cinema', password: secret, ...network }, secret);
  const [buy, sold] = ['buy', 'sold'].map((name) => room.makeAction(name));

  if (seat === HOST) {
    buy.onMessage = (wanted) => sold.send(wanted);
    // The relay's first message confirms the subscription, so the host is now waiting.
    getRelaySockets()[url].addEventListener('message', resolve);
  } else {
    // Trystero has no host, so a guest asks every peer. Finding the host first would take longer.
    room.onPeerJoin = (target) => buy.send(seat, { target });
    buy.onMessage = () => undefined;
    sold.onMessage = (taken) => taken === seat && resolve();
  }
  return promise;
}

async function enterPeerJs({ seat, secret }) {
  const room = secret.replace(/[-_]/g, '');
  const options = { host: location.hostname, port: peerPort, config: { iceServers: [] } };
  const peer = new Peer(`${room}-${seat}`, options);
  const guests = [];
  peer.on('connection', (guest) => {
    guests.push(guest);
    guest.on('data', (sold) => {
      for (const each of guests) if (each.open) each.send(sold);
    });
  });
  await new Promise((resolve) => peer.once('open', resolve));
  if (seat === HOST) return;
  const host = peer.connect(`${room}-${HOST}`, { reliable: true });
  host.once('open', () => host.send(seat));
  await new Promise((resolve) => host.on('data', (sold) => sold === seat && resolve()));
}
