// Each contender reports when its job starts and stops, and returns a function that counts the
// members that it sees. The rivals announce their own departure in `beforeunload`. Every setting
// is the default, except that the servers are local and nobody uses STUN.
import { join } from '@doyen/core';
import { webrtc } from '@doyen/webrtc';
import { joinRoom, selfId } from 'trystero';
import { WebrtcProvider } from 'y-webrtc';
import { Doc } from 'yjs';
import { wallClock } from '../tabs/wall-clock.mjs';

const HEARTBEAT_MS = 1000;

const query = Object.fromEntries(new URLSearchParams(location.search));
const clock = wallClock();
let isJobRunning = false;

function setJobRunning(shouldRun) {
  if (shouldRun === isJobRunning) return;
  isJobRunning = shouldRun;
  globalThis.report(shouldRun ? 'leads' : 'loses', clock());
}

/** The rivals' election: of the members that are present, the one with the lowest ID leads. */
function elect(ownId, otherIds) {
  setJobRunning(otherIds.every((id) => ownId < id));
}

async function startDoyen() {
  const transport = webrtc({ signaling: `ws://${location.host}/v1`, secret: 'none' });
  const node = await join({ cluster: query.room, transport });

  node.leadership.lead(async ({ signal }) => {
    setJobRunning(true);
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    setJobRunning(false);
  });
  return () => node.members.filter(({ status }) => status === 'alive').length;
}

function joinTrystero() {
  const network = { relayConfig: { urls: [query.nostrUrl] }, rtcConfig: { iceServers: [] } };
  return joinRoom({ appId: 'failover', ...network }, query.room);
}

/**
 * Trystero with the heartbeat that its user would add. A member is present until it leaves, or has
 * been silent for the timeout. Each has its own timer, because polling would add to that wait.
 * With `aloneMs`, a member that hears nobody waits that much longer, as it may be offline itself.
 */
async function startHeartbeat() {
  const room = joinTrystero();
  const timers = new Map();
  let heardAt = 0;
  const update = () => elect(selfId, [...timers.keys()]);

  function forget(id) {
    clearTimeout(timers.get(id));
    timers.delete(id);
    update();
  }

  function expire(id) {
    const isAlone = performance.now() - heardAt > 2 * HEARTBEAT_MS;
    if (isAlone && query.aloneMs) timers.set(id, setTimeout(forget, Number(query.aloneMs), id));
    else forget(id);
  }

  function renew(id) {
    heardAt = performance.now();
    clearTimeout(timers.get(id));
    timers.set(id, setTimeout(expire, Number(query.timeoutMs), id));
    update();
  }

  const exchangeHeartbeats = query.isUnreliable ? exchangeUnreliably : exchangeAsActions;
  exchangeHeartbeats(room, renew);
  room.onPeerLeave = forget;
  update();
  return () => timers.size + 1;
}

/** Uses Trystero's own messages. Calls `onHeard` with the ID of a peer that joins or sends one. */
function exchangeAsActions(room, onHeard) {
  const heartbeat = room.makeAction('heartbeat');
  heartbeat.onMessage = (_, { peerId }) => onHeard(peerId);
  setInterval(() => heartbeat.send(null), HEARTBEAT_MS);
  room.onPeerJoin = onHeard;
}

/**
 * The same, on a separate data channel that never retransmits. On Trystero's reliable channel, the
 * first heartbeat after an outage waits behind the lost ones, whose retransmissions back off.
 */
function exchangeUnreliably(room, onHeard) {
  const options = { negotiated: true, id: 100, ordered: false, maxRetransmits: 0 };

  room.onPeerJoin = (id) => {
    const channel = room.getPeers()[id].createDataChannel('heartbeat', options);
    const send = () => channel.readyState === 'open' && channel.send('beat');
    const timer = setInterval(send, HEARTBEAT_MS);
    channel.onmessage = () => onHeard(id);
    channel.onclose = () => clearInterval(timer);
    onHeard(id);
  };
}

async function startTrystero() {
  const room = joinTrystero();
  const otherIds = () => Object.keys(room.getPeers());

  const update = () => elect(selfId, otherIds());
  room.onPeerJoin = update;
  room.onPeerLeave = update;
  update();
  return () => otherIds().length + 1;
}

/**
 * A member is present while it has both an awareness state and a connection. The connection is the
 * first to end after a crash, and only awareness notices a hang.
 */
async function startYWebrtc() {
  const options = { signaling: [query.ySignalingUrl], peerOpts: { config: { iceServers: [] } } };
  const provider = new WebrtcProvider(query.room, new Doc(), options);
  // The provider creates its room once the key is ready.
  await provider.key;
  const { awareness, room } = provider;

  let connectedIds = [];
  const otherIds = () => {
    const awareIds = [...awareness.getStates().values()].map(({ peerId }) => peerId);
    return connectedIds.filter((id) => awareIds.includes(id));
  };

  const update = () => elect(room.peerId, otherIds());
  provider.on('peers', ({ webrtcPeers }) => {
    connectedIds = webrtcPeers;
    update();
  });
  awareness.on('change', update);
  awareness.setLocalStateField('peerId', room.peerId);
  return () => otherIds().length + 1;
}

/**
 * Blocks the main thread with a synchronous request that is never answered. As in an endless loop,
 * the browser's network threads keep running, but this leaves the cores to the other browsers.
 */
function hang() {
  const request = new XMLHttpRequest();
  request.open('GET', query.silentUrl, false);
  request.send();
}

/** Uses a message, because a hidden tab would delay a timer by up to a second. */
globalThis.hangSoon = () => {
  const { port1, port2 } = new MessageChannel();
  port1.onmessage = hang;
  port2.postMessage(null);
};

let visibilityChangedAt = performance.now();
document.addEventListener('visibilitychange', () => {
  visibilityChangedAt = performance.now();
});
globalThis.hiddenForMs = () => (document.hidden ? performance.now() - visibilityChangedAt : 0);

const contenders = {
  doyen: startDoyen,
  heartbeat: startHeartbeat,
  trystero: startTrystero,
  'y-webrtc': startYWebrtc,
};
contenders[query.contender]().then((countMembers) => {
  globalThis.countMembers = countMembers;
});
