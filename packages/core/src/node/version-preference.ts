import type { Member } from '../base/member.ts';
import { pause } from '../base/promise.ts';
import type { HandoverReason } from '../base/reasons.ts';
import type { Engine, EngineEvent } from './engine.ts';
import type { LeaderChangeEvent } from './event.ts';
import type { Feature, FeatureHost, Proposal } from './feature.ts';
import type { Features } from './features.ts';
import { type JobPlacement, MAX_RECOVERY_MS } from './job-placement.ts';

/**
 * Prefers the highest `version` among the members that have no failed turn (J9).
 *
 * A member that cannot hold the work publishes a failed turn, as one whose job keeps throwing does.
 * Older code then runs until {@link JobPlacement} has forgotten that turn.
 */
export class VersionPreference implements Feature {
  readonly #engine: Engine;
  readonly #placement: JobPlacement;
  readonly #handover: FeatureHost['handover'];
  readonly #features: Features;
  /** When each former suspect can be offered leadership again, by instance. */
  readonly #steadyAt = new Map<string, number>();
  #termStartedAt = 0;
  /** When this node last lost leadership in a silence or a merge. */
  #lostTurnAt = -Infinity;

  constructor(
    engine: Engine,
    placement: JobPlacement,
    handover: FeatureHost['handover'],
    features: Features,
  ) {
    this.#engine = engine;
    this.#placement = placement;
    this.#handover = handover;
    this.#features = features;
  }

  onEvent(event: EngineEvent): void {
    const { platform, wakingMs = 0 } = this.#engine;
    if (event.type === 'termstart') {
      this.#termStartedAt = platform.now();
    } else if (event.type === 'memberalive') {
      this.#steadyAt.set(event.member.instance, platform.now() + wakingMs);
    } else if (event.type === 'memberleave') {
      this.#steadyAt.delete(event.member.instance);
    } else if (event.type === 'jobchange' && this.#placement.isStuck) {
      // An older member may be the first that could take over from stuck work.
      this.giveWay();
    }
  }

  /**
   * Counts a failed turn if this node has again hung or been cut off as the leader. A clean
   * handover, such as that of a page that freezes, costs nothing and does not count.
   */
  onSuccession({ id, reason }: Predecessor, successor: Member): void {
    const isLost = id === this.#self?.id && (reason === 'silent' || reason === 'merged');
    // A page that has just loaded can lead alone before it meets the others.
    const isNewcomer = reason === 'merged' && this.#engine.isFromOtherSide?.(successor.instance);
    if (!isLost || isNewcomer) return;

    // Otherwise one `confirm()` would have old code answer this tab's calls for a minute.
    const now = this.#engine.platform.now();
    if (now < this.#lostTurnAt + MAX_RECOVERY_MS) this.giveWay();
    this.#lostTurnAt = now;
  }

  /** This node cannot hold the work, so older members may have it, if there are any. */
  giveWay(): void {
    if (this.#engine.members.some((member) => this.compare(member) < 0)) {
      this.#placement.onTurnFailed();
    }
  }

  /** An outdated leader hands over without starting its old code. */
  recovery(): Promise<void> | undefined {
    const engine = this.#engine;
    // A new leader vetoes everyone until they have listed their services.
    const isNewTerm = engine.platform.now() < this.#termStartedAt + LISTING_MS;
    const isWaiting = this.#preferred.some((member) =>
      isNewTerm
        ? member.candidate && engine.responseTimeoutMs(member.id) > 0
        : this.#canTakeOver(member),
    );
    if (!isWaiting) return undefined;

    // A member can become viable without an event, and the policy would notice that seconds later.
    this.#handover.review();
    return pause(engine.platform, RECHECK_MS);
  }

  propose(): Proposal | undefined {
    const versionOf = (member: Member) => this.#features.versionOf(member) ?? 0;
    const preferred = this.#preferred.sort((a, b) => versionOf(b) - versionOf(a));
    if (preferred.length === 0) return undefined;

    // The work is held back for these, so the usual backoff would be an outage.
    const able = preferred.filter((member) => this.#canTakeOver(member));
    if (able.length > 0) return { reason: REASON, targets: able, maxBackoffMs: MAX_BACKOFF_MS };
    // The policy asks again every few seconds, by when a member that is waking up is steady.
    return { reason: REASON, targets: preferred.filter((each) => this.#isSteady(each)) };
  }

  veto(member: Member, reason: HandoverReason): string | undefined {
    // A tab that has just been reloaded into a broken deploy is also the visible one.
    if (CONVENIENCES.includes(reason) && this.isNewer(member) && this.#hasFailed(member)) {
      return 'its newer code has been failing';
    }

    const self = this.#self;
    const isGivingWay = self && this.#hasFailed(self) && REPAIRS.includes(reason);
    return this.compare(member) < 0 && !isGivingWay ? 'it has a lower version' : undefined;
  }

  isNewer(member: Member): boolean {
    return this.compare(member) > 0;
  }

  /**
   * Whether a newer member should go next when the work fails here too. After more failed turns it
   * waits like the others, or two broken members could keep the work from a healthy one.
   */
  deservesRetry(member: Member): boolean {
    return this.isNewer(member) && this.#placement.statusOf(member).failedTurns <= 1;
  }

  /** Positive if `member` is newer than `other`, and 0 unless both want the work. */
  compare(member: Member, other = this.#self): number {
    const otherVersion = other && this.#features.versionOf(other);
    return otherVersion === undefined
      ? 0
      : (this.#features.versionOf(member) ?? otherVersion) - otherVersion;
  }

  get #self(): Member | undefined {
    return this.#engine.members.find(({ link }) => link === 'self');
  }

  /** The newer members that should have the work. */
  get #preferred(): Member[] {
    const self = this.#self;
    // This runs before each call to a service, and most nodes with services have no version.
    if (!self || this.#features.versionOf(self) === undefined) return [];
    return this.#engine.members.filter(
      (member) => this.compare(member, self) > 0 && !this.#hasFailed(member),
    );
  }

  #hasFailed(member: Member): boolean {
    return this.#placement.statusOf(member).failedTurns > 0;
  }

  /** A transfer to a member that has only just answered again would probably fail. */
  #isSteady({ instance }: Member): boolean {
    return this.#engine.platform.now() >= (this.#steadyAt.get(instance) ?? 0);
  }

  #canTakeOver(member: Member): boolean {
    return this.#isSteady(member) && this.#handover.isViable(member, REASON);
  }
}

type Predecessor = NonNullable<LeaderChangeEvent['predecessor']>;

const REASON = 'outdated-version';
/** The handovers that restore work which does not run here. */
const REPAIRS: readonly HandoverReason[] = ['service-failed', 'work-failed', 'work-stuck'];
const CONVENIENCES: readonly HandoverReason[] = ['hidden', 'shared-worker'];
/** Time for a member to tell a new leader about its services and its job. */
const LISTING_MS = 2000;
const RECHECK_MS = 100;
const MAX_BACKOFF_MS = 1000;
