import { once } from 'node:events';
import { joinRoom } from '@doyen/room';
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import { WebSocket as PlainSocket } from 'ws';
import { addCards, moveCard } from '../boards/y-cards.mjs';
import { COUNTER } from './counter.mjs';

/** `act()` resolves once the server has saved and confirmed an action. */
export async function visitRoom(port, cluster, user, WebSocket = PlainSocket) {
  const access = { server: `ws://127.0.0.1:${port}/rooms`, user, token: () => user, WebSocket };
  const room = await joinRoom({ ...COUNTER, ...access, cluster, persist: false });
  // An outage's faults are expected, and would be logged without a listener.
  room.node.addEventListener('fault', () => undefined);
  return {
    room,
    onStatus: (listener) => room.subscribe(() => listener(room.status)),
    act: () => room.actions.add(undefined, { final: true }),
    addCards: (count) => room.actions.addCards(count, { final: true }),
    moveCard: (move) => room.actions.moveCard(move, { final: true }),
    leave: () => room.node.leave(),
  };
}

/** `act()` resolves on the next broadcast, so only one client in a room may act. */
export async function visitBare(port, name) {
  const socket = new PlainSocket(`ws://127.0.0.1:${port}/${name}`);
  await once(socket, 'open');
  return {
    act() {
      socket.send('add');
      return once(socket, 'message');
    },
    leave: () => socket.terminate(),
  };
}

/** `act()` resolves once the server has acknowledged an edit. */
export async function visitDocument(port, name, _user, WebSocket = PlainSocket) {
  const url = `ws://127.0.0.1:${port}`;
  const websocketProvider = new HocuspocusProviderWebsocket({ url, WebSocketPolyfill: WebSocket });
  const provider = new HocuspocusProvider({ websocketProvider, name });
  let onSaved;
  provider.on('unsyncedChanges', ({ number }) => number === 0 && onSaved?.());
  await new Promise((resolve) => provider.on('synced', resolve).attach());
  const map = provider.document.getMap();
  const edit = (change) =>
    new Promise((resolve) => {
      onSaved = resolve;
      change();
    });
  return {
    onStatus(listener) {
      provider.on('close', () => listener('connecting'));
      provider.on('synced', () => listener('connected'));
    },
    act: () => edit(() => map.set('count', (map.get('count') ?? 0) + 1)),
    addCards: (count) => edit(() => addCards(provider.document, count)),
    moveCard: (move) => edit(() => moveCard(provider.document, move)),
    leave() {
      provider.destroy();
      websocketProvider.destroy();
    },
  };
}
