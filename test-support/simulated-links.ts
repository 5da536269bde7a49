import type { MeshEngine } from '../packages/core/src/engines/mesh/mesh-engine.ts';
import type { SimNode } from '../packages/core/src/testing/index.ts';

export const driverOf = (node: SimNode): MeshEngine['driver'] => (node.engine as MeshEngine).driver;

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

/** Returns the id of the node that a simulated link leads to. */
export const idOf = (peer: string): string => peer.slice(0, peer.lastIndexOf('#'));
