import { DoyenNode, type NodeInit } from '../node/node.ts';
import type { MeshEngine } from './mesh-engine.ts';
import type { Voters } from './voters.ts';

/** One participant of a cluster, as `join()` of `@doyen/core` gives it. */
export class MeshNode extends DoyenNode {
  /** Who votes; of use with `quorum()`. */
  readonly voters: Voters;

  /** @internal Use `join()`. */
  constructor(parts: NodeInit & { readonly engine: MeshEngine }) {
    super(parts);
    this.voters = parts.engine.voters;
  }
}
