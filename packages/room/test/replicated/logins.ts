// What a room's server and `joinRoom()` do about logins, for simulated nodes.

import { SERVER_ID } from '@doyen/core/internal';
import type { SimNode, Simulation } from '@doyen/core/testing';
import { driverOf, idOf } from '../../../../test-support/simulated-links.ts';
import { instancePrefixOf } from '../../src/replicated/protocol/users.ts';

/**
 * Ties each link of a server that has just started to the user whom `authorize` names for that
 * node, if any.
 */
export function requireLogins(server: SimNode, userOf: (id: string) => string | undefined): void {
  const { machine } = driverOf(server);
  const linkUp = machine.linkUp.bind(machine);
  machine.linkUp = (peer, cost, readRoute) => {
    const user = userOf(idOf(peer));
    linkUp(peer, cost, readRoute, user && instancePrefixOf(user));
  };
}

/**
 * Links pages only to the server and to the tabs of their own device, as without `signaling`, also
 * after a partition. Returns a function to call after adding a node.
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
