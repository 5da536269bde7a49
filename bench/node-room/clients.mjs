import { joinRoom } from '@doyen/room';
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import { WebSocket } from 'ws';
import { COUNTER } from './counter.mjs';

/** `act()` resolves once the server has saved and confirmed an action. */
export async function visitRoom(port, cluster, user) {
  const access = { server: `ws://127.0.0.1:${port}/rooms`, user, token: () => user, WebSocket };
  const room = await joinRoom({ ...COUNTER, ...access, cluster, persist: false });
  // An outage's faults are expected, and would be logged without a listener.
  room.node.addEventListener('fault', () => undefined);
  return {
    act: () => room.actions.add(undefined, { final: true }),
    leave: () => room.node.leave(),
  };
}

/** `act()` resolves once the server has acknowledged an edit, which it does without saving it. */
export async function visitDocument(port, name) {
  const url = `ws://127.0.0.1:${port}`;
  const websocketProvider = new HocuspocusProviderWebsocket({ url, WebSocketPolyfill: WebSocket });
  const provider = new HocuspocusProvider({ websocketProvider, name });
  let onSaved;
  provider.on('unsyncedChanges', ({ number }) => number === 0 && onSaved?.());
  await new Promise((resolve) => provider.on('synced', resolve).attach());
  const map = provider.document.getMap();
  return {
    act: () =>
      new Promise((resolve) => {
        onSaved = resolve;
        map.set('count', (map.get('count') ?? 0) + 1);
      }),
    leave() {
      provider.destroy();
      websocketProvider.destroy();
    },
  };
}
