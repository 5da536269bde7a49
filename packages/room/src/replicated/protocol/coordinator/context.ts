import type { Ballot } from '../ballot.ts';
import type { Definition } from '../definition.ts';
import type { ReplicaDirectory } from '../directory.ts';
import type { Environment } from '../environment.ts';
import type { Mode } from '../modes/mode.ts';

/** What the parts of one ballot share. */
export interface BallotContext {
  readonly env: Environment;
  readonly directory: ReplicaDirectory;
  readonly mode: Mode;
  readonly ballot: Ballot;
  /** The current code, which a hot reload can replace. */
  definition(): Definition;
}
