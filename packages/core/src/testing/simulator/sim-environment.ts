import type { MeshNode } from '../../engines/mesh/mesh-node.ts';
import type { Hint } from '../../transport/transport.ts';
import type { Identity } from './invariants.ts';
import type { SimNodeOptions } from './sim-node.ts';
import type { SimPlatform, SimPlatformParts } from './sim-platform.ts';

/** What simulated nodes run in: a network of computers, or a single browser. */
export interface SimEnvironment {
  /** Creates a computer or page for one node instance. */
  place(id: string, platform: SimPlatformParts): SimPlace;
  /** Called after any process resumes from a pause. */
  resumed(): void;
}

/** Where one node instance runs. */
export interface SimPlace {
  readonly platform: SimPlatform;
  /** Starts the production runtime. */
  start(options: SimNodeOptions): MeshNode;
  /** Called after the process crashes. */
  crashed(): void;
  /** Called when the process resumes from a pause. */
  resumed(): void;
  /** Delivers a hint about this node to every node that has a link to it. */
  hintOthers(kind: Hint): void;
}

/** Observes traffic between nodes. */
export interface SimEnvironmentWatcher {
  /**
   * A message arrived. `what` describes it for the trace. The checkers do not see a message that
   * the protocol requires its receiver to ignore.
   */
  received(
    to: Identity,
    from: Identity,
    local: number,
    what: () => string,
    isIgnored?: boolean,
  ): void;
  /** All of the node's links have closed. */
  closed(node: Identity): void;
  /** A tab leads in an epoch that could not be stored. */
  unstored(epoch: number): void;
  /** Adds a line to the trace. */
  trace(id: string, what: string): void;
}
