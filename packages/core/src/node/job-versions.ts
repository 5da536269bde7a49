import type { Member } from '../base/member.ts';
import { pause } from '../base/promise.ts';
import { VERSION_CHANNEL } from './channel.ts';
import { type Engine, type EngineEvent, hasEnded } from './engine.ts';
import type { Feature, FeatureHost, Proposal } from './feature.ts';
import type { JobPlacement } from './job-placement.ts';

/**
 * Keeps the job on the members whose `lead()` has the highest `version` (J9).
 *
 * Versions travel as messages. A field in the members' records would be a new wire format, and a
 * deploy would split the cluster into two that each run the job.
 */
export class JobVersions implements Feature {
  readonly channel = VERSION_CHANNEL;
  readonly #engine: Engine;
  readonly #placement: JobPlacement;
  readonly #handover: FeatureHost['handover'];
  /** By instance. An evicted member stays, because it may return without noticing its absence. */
  readonly #versions = new Map<string, { version: number; steadyAt: number }>();
  /** `undefined` until this node has had a version, so that most clusters send nothing. */
  #own: number | undefined;
  #termStartedAt = 0;
  #cancelRepeat: (() => void) | undefined;

  constructor(engine: Engine, placement: JobPlacement, handover: FeatureHost['handover']) {
    this.#engine = engine;
    this.#placement = placement;
    this.#handover = handover;
  }

  /** A `lead()` call was made or has been canceled. */
  onLeadsChange(): void {
    const version = this.#placement.version;
    if (version === undefined || version === (this.#own ?? 0)) return;
    this.#own = version;
    this.#send(null);
    this.#repeatToLeader(REPEAT_MS);
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'message') this.#onMessage(event.from, event.data);
    else if (event.type === 'memberjoin') this.#send(event.member);
    else if (event.type === 'memberalive') this.#onRecovery(event.member);
    else if (event.type === 'termstart') this.#termStartedAt = this.#engine.platform.now();
    else if (event.type === 'change') this.#repeatToLeader(0);
    else if (event.type === 'statechange' && hasEnded(event.state)) this.#cancelRepeat?.();
  }

  /** An outdated member that wins a failover hands over without running its old code. */
  recovery(): Promise<void> | undefined {
    const { platform } = this.#engine;
    // A new leader vetoes everyone until they have listed their services.
    const isNewTerm = platform.now() < this.#termStartedAt + LISTING_MS;
    const isWaiting = this.#newer.some((member) =>
      isNewTerm ? member.candidate && member.status === 'alive' : this.#canTakeOver(member),
    );
    return isWaiting ? pause(platform, RECHECK_MS) : undefined;
  }

  propose(): Proposal | undefined {
    const newer = this.#newer.sort((a, b) => this.versionOf(b) - this.versionOf(a));
    if (newer.length === 0) return undefined;

    // The job is held back for these, so the usual backoff would be an outage.
    const able = newer.filter((member) => this.#canTakeOver(member));
    if (able.length > 0) return { reason: REASON, targets: able, maxBackoffMs: MAX_BACKOFF_MS };
    // The policy asks again every few seconds, by when a member that is waking up is steady.
    return { reason: REASON, targets: newer.filter((member) => this.#isSteady(member)) };
  }

  veto(member: Member): string | undefined {
    const isOlder = this.#placement.holdsJob && this.versionOf(member) < (this.#own ?? 0);
    return isOlder ? 'its lead() has a lower version' : undefined;
  }

  versionOf({ instance, link }: Member): number {
    return (link === 'self' ? this.#own : this.#versions.get(instance)?.version) ?? 0;
  }

  get #newer(): Member[] {
    const own = this.#placement.version ?? Infinity;
    return this.#engine.members.filter(
      (member) => this.versionOf(member) > own && this.#placement.statusOf(member).hasJob,
    );
  }

  #canTakeOver(member: Member): boolean {
    return this.#isSteady(member) && this.#handover.isViable(member, REASON);
  }

  #onRecovery(member: Member): void {
    this.#send(member);
    const known = this.#versions.get(member.instance);
    if (known) known.steadyAt = this.#engine.platform.now() + WAKING_MS;
  }

  /** A transfer to a member that has only just answered again would probably fail. */
  #isSteady({ instance }: Member): boolean {
    return this.#engine.platform.now() >= (this.#versions.get(instance)?.steadyAt ?? 0);
  }

  /** Messages can be lost, and the leader is the one that has to know. */
  #repeatToLeader(delayMs: number): void {
    this.#cancelRepeat?.();
    const { leader, platform } = this.#engine;
    if (this.#own === undefined || !leader || leader.link === 'self') return;

    this.#cancelRepeat = platform.timer(() => {
      this.#send(leader);
      this.#repeatToLeader(Math.min(2 * delayMs || REPEAT_MS, MAX_REPEAT_MS));
    }, delayMs);
  }

  #send(to: Member | null): void {
    if (this.#own === undefined) return;
    const data = new TextEncoder().encode(String(this.#own));
    const { id = null, instance = null } = to ?? {};
    this.#engine.send({ channel: VERSION_CHANNEL, to: id, instance, data, epoch: 0 });
  }

  #onMessage({ instance }: Member, data: unknown): void {
    const version = ArrayBuffer.isView(data) ? Number(new TextDecoder().decode(data)) : Number.NaN;
    if (!Number.isSafeInteger(version)) return;

    if (this.#versions.size >= MAX_VERSIONS) {
      const current = new Set(this.#engine.members.map((member) => member.instance));
      for (const known of this.#versions.keys()) {
        if (!current.has(known)) this.#versions.delete(known);
      }
    }
    this.#versions.set(instance, { steadyAt: 0, ...this.#versions.get(instance), version });
    this.#handover.review();
  }
}

const REASON = 'outdated-version';
const LISTING_MS = 2000;
const RECHECK_MS = 100;
const MAX_BACKOFF_MS = 1000;
const WAKING_MS = 3000;
const REPEAT_MS = 1000;
const MAX_REPEAT_MS = 600_000;
const MAX_VERSIONS = 2048;
