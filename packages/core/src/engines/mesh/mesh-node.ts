import { DoyenNode, type NodeInit } from '../../node/node.ts';
import type { MeshEngine } from './mesh-engine.ts';
import type { Voters } from './voters.ts';

/** The local member of a cluster, returned by `join()` from `@doyen/core`. */
export class MeshNode extends DoyenNode {
  /** The voter configuration of a `quorum()` election. */
  readonly voters: Voters;

  /** @internal Use `join()`. */
  constructor(parts: NodeInit & { readonly engine: MeshEngine }) {
    super(parts);
    this.voters = parts.engine.voters;
  }
}
