import type { MeshNode } from '../../mesh/mesh-node.ts';
import type { Hint } from '../../transport/transport.ts';
import type { Identity } from './checkers.ts';
import type { SimHost, SimHostParts } from './sim-host.ts';
import type { SimNodeOptions } from './sim-node.ts';

/** What the nodes of a simulation run on and have between them: a network, or one browser. */
export interface SimEnvironment {
  /** A computer or a page, for one start of a node. */
  place(id: string, host: SimHostParts): SimPlace;
  /** Some host runs again after it stood still, and has got what was queued. */
  resumed(): void;
}

/** Where one started node runs. */
export interface SimPlace {
  readonly host: SimHost;
  /** Starts the shipped runtime. */
  start(options: SimNodeOptions): MeshNode;
  /** The host has stopped without a word. */
  crashed(): void;
  /** The host runs again after it stood still. */
  resumed(): void;
  /** Delivers a hint about this node to every node that has a link to it. */
  hintOthers(kind: Hint): void;
}

/** Who is told what passes between the nodes. */
export interface SimEnvironmentWatcher {
  /** A message has arrived; `what` it was, for the trace. */
  heard(to: Identity, from: Identity, local: number, what: () => string): void;
  /** All that connected the node with others is closed. */
  closed(node: Identity): void;
  /** A tab leads in an epoch that could not be stored. */
  unstored(epoch: number): void;
  /** Something else that the trace shows. */
  told(id: string, what: string): void;
}
