// The buttons that break things. An application needs none of this.
import type { DoyenNode, Transport } from '@doyen/core';
import { element } from '../page.ts';

let isOffline = false;

/** Wraps a transport so that it silently loses every message while this tab is offline. */
export function withOfflineSwitch(transport: Transport): Transport {
  return {
    start: (handler, options) =>
      transport.start(
        {
          ...handler,
          message: (peer, bytes) => isOffline || handler.message(peer, bytes),
        },
        options,
      ),
    send: (peer, bytes, lane) => (isOffline ? 'sent' : transport.send(peer, bytes, lane)),
    close: () => transport.close(),
  };
}

export function addFaultButtons(node: DoyenNode): void {
  const orders = node.channel('kill');
  orders.addEventListener('message', die);
  element('#kill').onclick = () => {
    const { current, isSelf } = node.leadership;
    if (isSelf) die();
    else if (current) orders.send(current.id, new Uint8Array());
  };
  element('#offline').onclick = () => {
    isOffline = !isOffline;
    element('#offline').textContent = isOffline ? 'Go back online' : 'Take this tab offline';
    element('#offline-hint').hidden = !isOffline;
  };
}

/** Goes offline first, so that the host cannot say goodbye or hand over. */
function die(): void {
  isOffline = true;
  location.replace('killed.html');
}
