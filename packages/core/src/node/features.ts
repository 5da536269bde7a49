import type { Clock } from '../base/clock.ts';
import type { DoyenError } from '../base/error.ts';
import type { Member } from '../base/member.ts';
import type { HandoverReason } from '../base/reasons.ts';
import type { EngineEvent } from './engine.ts';
import type { Feature, Proposal, ReportFault } from './feature.ts';
import type { Inspection } from './inspection.ts';

/**
 * A node's features, addressed as one. A hook that throws cannot disturb the node or another
 * feature: an exception in the middle of a handover would otherwise leave a leader that runs no
 * work (A5).
 */
export class Features {
  /** Called after a feature has been added or removed. */
  onChange: (() => void) | undefined;
  readonly #clock: Clock;
  readonly #fault: ReportFault;
  readonly #reported = new WeakSet<Feature>();
  /** Replaced instead of modified, because a hook may add a feature. */
  #all: readonly Feature[] = [];

  constructor(clock: Clock, fault: ReportFault) {
    this.#clock = clock;
    this.#fault = fault;
  }

  add<T extends Feature>(feature: T): T {
    this.#all = [...this.#all, feature];
    this.onChange?.();
    return feature;
  }

  /** The feature that owns a reserved channel, if it has been added. */
  find(channel: string): Feature | undefined {
    return this.#all.find((feature) => feature.channel === channel);
  }

  /** Whether stepping down has to wait for any feature. */
  get canDrain(): boolean {
    return this.#all.some((feature) => feature.drain);
  }

  onEvent(event: EngineEvent): void {
    for (const feature of this.#all) {
      if (event.type === 'message' && event.channel !== feature.channel) continue;
      try {
        feature.onEvent?.(event);
      } catch (error) {
        // As with any event listener, the error is reported as uncaught and delivery continues.
        this.#clock.timer(() => {
          throw error;
        }, 0);
      }
    }
  }

  start(): void {
    this.#collect((feature) => feature.start?.());
  }

  stop(reason: DoyenError): void {
    this.#collect((feature) => feature.stop?.(reason));
  }

  recovery(): Promise<unknown> | undefined {
    return this.#awaitAll((feature) => feature.recovery?.());
  }

  drain(reason: DoyenError): Promise<unknown> | undefined {
    return this.#awaitAll((feature) => feature.drain?.(reason));
  }

  flush(): Promise<unknown> | undefined {
    return this.#awaitAll((feature) => feature.flush?.());
  }

  proposals(): Proposal[] {
    return this.#collect((feature) => feature.propose?.()).flat();
  }

  /** A feature that throws counts as a veto, because nothing says that it would work elsewhere. */
  veto(member: Member, reason: HandoverReason): string | undefined {
    const answers = this.#collect((feature) => feature.veto?.(member, reason) ?? '');
    return answers.length < this.#all.length ? 'a part of Doyen failed' : answers.find(Boolean);
  }

  busyUntil(): number {
    return Math.max(0, ...this.#collect((feature) => feature.busyUntil?.()));
  }

  versionOf(member: Member): number | undefined {
    return this.#all.findLast((feature) => feature.versionOf)?.versionOf?.(member);
  }

  inspect(): Partial<Inspection> {
    return Object.assign({}, ...this.#collect((feature) => feature.inspect?.()));
  }

  /** Calls a hook of every feature, and returns the results that are not `undefined`. */
  #collect<T>(hook: (feature: Feature) => T | undefined): T[] {
    const results: T[] = [];
    for (const feature of this.#all) {
      try {
        const result = hook(feature);
        if (result !== undefined) results.push(result);
      } catch (error) {
        this.#report(feature, error);
      }
    }
    return results;
  }

  /**
   * Returns `undefined` if no feature is waiting, so that a closing page can continue
   * synchronously.
   */
  #awaitAll(hook: (feature: Feature) => Promise<void> | undefined): Promise<unknown> | undefined {
    const pending = this.#collect((feature) =>
      hook(feature)?.catch((error) => this.#report(feature, error)),
    );
    return pending.length > 0 ? Promise.all(pending) : undefined;
  }

  #report(feature: Feature, error: unknown): void {
    if (this.#reported.has(feature)) return;
    this.#reported.add(feature);
    const message = `A part of Doyen failed while leadership was changing, and was skipped: ${String(error)}`;
    this.#fault('internal-error', message, error);
  }
}
