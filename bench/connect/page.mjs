// Each contender has a host, and a guest that resolves on the host's first answer. Both return a
// cleanup function.
import { join } from '@doyen/core';
import { service } from '@doyen/core/service';
import { joinRoom } from '@doyen/room';
import { webrtc } from '@doyen/webrtc';
import { Peer } from 'peerjs';

async function startService(id, { room }) {
  const transport = webrtc({ signaling: `ws://${location.host}/v1`, secret: 'none' });
  const node = await join({ cluster: room, id, transport });
  const api = service(node, 'bench', () => ({ who: () => id }), { idempotent: ['who'] });
  // A guest whose link is slow elects itself for a while. Its own answers do not count.
  while ((await api.who()) !== 'host') await new Promise((resolve) => setTimeout(resolve, 10));
  return () => node.leave();
}

async function startRoom(id, { room: cluster }) {
  const room = await joinRoom({
    cluster,
    signaling: `ws://${location.host}/v1`,
    secret: 'none',
    initial: [],
    actions: { enter: (names, name) => void names.push(name) },
  });
  await room.actions.enter(id);
  if (room.value[0] !== 'host') throw new Error('The guest has created a room of its own.');
  return () => room.forget();
}

async function startPeerJs(id, { room, peerPort }) {
  const next = (emitter, event) => new Promise((resolve) => emitter.once(event, resolve));
  const options = { host: location.hostname, port: peerPort, config: { iceServers: [] } };
  const peer = new Peer(`${room}-${id}`, options);
  peer.on('connection', (connection) => connection.on('data', () => connection.send(id)));
  await next(peer, 'open');
  if (id === 'guest') {
    const connection = peer.connect(`${room}-host`, { reliable: true });
    await next(connection, 'open');
    connection.send('who');
    await next(connection, 'data');
  }
  return () => peer.destroy();
}

const contenders = { 'service()': startService, 'joinRoom()': startRoom, PeerJS: startPeerJs };

/** Resolves with the time taken, or with `Infinity` after `limitMs`. */
globalThis.start = ({ name, id, limitMs, ...options }) =>
  new Promise((resolve, reject) => {
    const startMs = performance.now();
    setTimeout(resolve, limitMs, Infinity);
    contenders[name](id, options).then((cleanUp) => {
      globalThis.cleanUp = cleanUp;
      resolve(performance.now() - startMs);
    }, reject);
  });
