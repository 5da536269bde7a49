// The buttons that break things. An application needs none of this.
import type { DoyenNode } from '@doyen/room';
import { element } from '../common/page.ts';
import { network } from './offline-switch.ts';

export function addFaultButtons(node: DoyenNode): void {
  const orders = node.channel('kill');
  orders.addEventListener('message', die);
  const kill = element<HTMLButtonElement>('#kill');
  const updateKill = () => {
    // An order cannot reach another host from a tab that is offline.
    const { current, isSelf } = node.leadership;
    kill.disabled = !isSelf && (!current || network.isOffline);
  };
  node.leadership.addEventListener('change', updateKill);
  updateKill();

  kill.onclick = () => {
    const { current, isSelf } = node.leadership;
    if (isSelf) die();
    else if (current) orders.send(current.id, new Uint8Array());
  };
  element('#offline').onclick = () => {
    const isOffline = !network.isOffline;
    network.isOffline = isOffline;
    element('#offline').textContent = isOffline ? 'Go back online' : 'Take this tab offline';
    element('#offline-hint').hidden = !isOffline;
    updateKill();
  };
}

/** Goes offline first, so that the host cannot say goodbye or hand over. */
function die(): void {
  network.isOffline = true;
  location.replace(`killed.html${location.hash}`);
}
