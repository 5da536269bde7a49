// What a room's server and `joinRoom()` do about logins, for simulated nodes.
import { SERVER_ID } from '../../src/base/member.ts';
import type { MeshEngine } from '../../src/engines/mesh/mesh-engine.ts';
import { instancePrefixOf } from '../../src/features/replicated/protocol/users.ts';
import type { SimNode, Simulation } from '../../src/testing/index.ts';

export const driverOf = (node: SimNode) => (node.engine as MeshEngine).driver;

/** Ties each link of a server that has just started to the user whom `authorize` names for that node, if any. */
export function requireLogins(server: SimNode, userOf: (id: string) => string | undefined): void {
  const { machine } = driverOf(server);
  const linkUp = machine.linkUp.bind(machine);
  machine.linkUp = (peer, cost, readRoute) => {
    const user = userOf(idOf(peer));
    linkUp(peer, cost, readRoute, user && instancePrefixOf(user));
  };
}

/**
 * Gives a page that has just started free links to its sibling tabs, as `broadcastChannel()` does.
 */
export function linkSiblingsLocally(page: SimNode, deviceOf: (id: string) => unknown): void {
  const { machine } = driverOf(page);
  const linkUp = machine.linkUp.bind(machine);
  machine.linkUp = (peer, cost, ...details) => {
    const isSibling = deviceOf(idOf(peer)) === deviceOf(page.id);
    linkUp(peer, isSibling ? 0 : cost, ...details);
  };
}

const idOf = (peer: string): string => peer.slice(0, peer.lastIndexOf('#'));

/**
 * Links pages only to the server and to the tabs of their own device, as without `signaling`, also after a
 * partition. Returns a function to call after adding a node.
 */
export function removeSignaling(sim: Simulation, deviceOf: (id: string) => string): () => void {
  const { net } = sim;
  const cut = () => {
    const pages = sim.ids.filter((id) => id !== SERVER_ID);
    for (const a of pages)
      for (const b of pages) if (a < b && deviceOf(a) !== deviceOf(b)) net.cut(a, b);
  };
  const { heal, partition } = net;
  net.heal = () => {
    heal.call(net);
    cut();
  };
  net.partition = (groups) => {
    partition.call(net, groups);
    cut();
  };
  return cut;
}
