import { formatValue } from '@doyen/core/internal';
import type { Definition } from '../../protocol/definition.ts';
import type { Environment } from '../../protocol/environment.ts';
import type { HistoryOrder } from '../../protocol/modes/forks.ts';
import type { Replica } from '../../protocol/replica.ts';
import { withValidCalls } from '../../protocol/schema.ts';
import { type Saved, versionOfCopy } from '../../protocol/snapshot.ts';
import type { Copies } from './copies.ts';

/** Hands a replica those of its device's copies that its code can use, and reports the others. */
export class CopyReader {
  readonly #env: Environment;
  readonly #copies: Copies;
  readonly #replica: Replica;
  readonly #order: HistoryOrder;
  /** The newest version among the copies that were skipped because this code is older. */
  #skippedVersion = 0;

  constructor(env: Environment, copies: Copies, replica: Replica, order: HistoryOrder) {
    this.#env = env;
    this.#copies = copies;
    this.#replica = replica;
    this.#order = order;
  }

  /**
   * A newer copy is left for the code that wrote it. If it won a merge, no member could run the
   * state.
   */
  inherit(definition: Definition, hasStopped: (page: string) => boolean): void {
    const { version } = this.#replica;
    const { savedView } = this.#replica.client;
    const found = this.#copies.peek(savedView?.isPublic);
    this.#reportNewerCopy(found);
    if (this.#replica.isHeldBackBy(found)) return;

    const isEligible = (page: string, saved: Saved) =>
      versionOfCopy(saved) <= version && hasStopped(page);
    const taken = this.#copies.take(isEligible, savedView?.isPublic);
    const copies = taken.map((copy) => this.#checkCalls(copy));
    savedView?.offer(copies, definition, this.#order);
    this.#replica.inherit(copies);
  }

  #reportNewerCopy(copies: readonly Saved[]): void {
    const { version } = this.#replica;
    const newest = Math.max(0, ...copies.map(versionOfCopy));
    if (newest <= Math.max(version, this.#skippedVersion) || this.#replica.current) return;

    this.#skippedVersion = newest;
    this.#env.fault(
      'outdated-version',
      `This device saved ${formatValue(this.#env.name)} at version ${newest}, but this code is version ${version}. That copy is kept, and merges when newer code opens it.`,
    );
  }

  #checkCalls(copy: Saved): Saved {
    const checked = withValidCalls(copy);
    const message = `This device's copy of ${formatValue(this.#env.name)} has a damaged call, which was skipped. The rest of the copy is intact.`;
    if (checked !== copy) this.#env.fault('storage-corrupt', message);
    return checked;
  }
}
