import type { Advisor, FeatureHost, Proposal } from '../../node/feature.ts';

/**
 * Proposes a SharedWorker as the leader, because it outlives the tabs that it serves (H14).
 *
 * A worker volunteers in its `meta`, and only until it has led. One that was replaced because it hung or
 * failed would otherwise get leadership back, and interrupt the resource again each time.
 */
export class SharedWorkerPreference implements Advisor {
  readonly #host: FeatureHost;
  readonly #isFailing: () => boolean;
  readonly #isSharedWorker = 'SharedWorkerGlobalScope' in globalThis;
  #hasLed = false;

  constructor(host: FeatureHost, isFailing: () => boolean) {
    this.#host = host;
    this.#isFailing = isFailing;
  }

  /** Records this member's role, and returns whether that has changed {@link isPreferred}. */
  update({ isCandidate, isLeader }: { isCandidate: boolean; isLeader: boolean }): boolean {
    const wasPreferred = this.isPreferred;
    // Making way for a higher version is not a failure, so the worker volunteers again afterward.
    this.#hasLed = isCandidate && (this.#hasLed || isLeader);
    return this.isPreferred !== wasPreferred;
  }

  get isPreferred(): boolean {
    return this.#isSharedWorker && !this.#hasLed;
  }

  propose(): Proposal | undefined {
    if (this.#isSharedWorker) return undefined;
    const { engine, handover } = this.#host;
    const workers = engine.members.filter(
      ({ candidate, meta }) => candidate && Object(meta).isPreferred === true,
    );
    if (workers.length === 0) return undefined;
    // A worker that inherited an outage would keep leading for minutes although its factory throws (H6b).
    if (this.#isFailing()) return { reason: 'shared-worker', targets: [] };
    // A failed handover is not retried: it closes a working resource for 5 s, and nothing needs repair.
    const targets = workers.filter((worker) => handover.isViable(worker, 'shared-worker'));
    return { reason: 'shared-worker', targets };
  }
}
