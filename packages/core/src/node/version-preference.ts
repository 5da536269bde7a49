import type { Member } from '../base/member.ts';
import { pause } from '../base/promise.ts';
import type { HandoverReason } from '../base/reasons.ts';
import type { Engine, EngineEvent } from './engine.ts';
import type { LeaderChangeEvent } from './event.ts';
import type { Feature, FeatureHost, Proposal } from './feature.ts';
import type { Features } from './features.ts';
import {
  type GivingWay,
  type JobPlacement,
  MAX_RECOVERY_MS,
  RECOVERY_MS,
} from './job-placement.ts';

/**
 * Prefers the highest `version` among the members that can hold the work (J9).
 *
 * A member that keeps hanging or is stuck publishes a failed turn. Older code then runs until
 * {@link JobPlacement} has forgotten that turn. Throwing does not count, because nobody can tell a
 * broken deploy from an outage of the server.
 */
export class VersionPreference implements Feature {
  readonly #engine: Engine;
  readonly #placement: JobPlacement;
  readonly #handover: FeatureHost['handover'];
  readonly #features: Features;
  /** When each former suspect can be offered leadership again, by instance. */
  readonly #steadyAt = new Map<string, number>();
  #termStartedAt = 0;
  /** The length of the stall that ended this node's last term, if one did. */
  #stalledMs = 0;
  #wasHandingOver = false;
  /** The member that led before the current leader, unless it merely resigned or was fenced. */
  #predecessorId: string | undefined;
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
      this.#stalledMs = 0;
    } else if (event.type === 'termstall') {
      this.#stalledMs = event.stalledMs;
    } else if (event.type === 'memberalive') {
      this.#steadyAt.set(event.member.instance, platform.now() + wakingMs);
    } else if (event.type === 'memberleave') {
      this.#steadyAt.delete(event.member.instance);
    } else if (event.type === 'jobchange' && this.#placement.isStuck) {
      // An older member may be the first that could take over from stuck work.
      this.giveWay();
    } else if (event.type === 'change' && event.leader && this.compare(event.leader) < 0) {
      // An older leader would take turns that have only thrown for giving way.
      if (!this.#placement.givingWay) this.#placement.forgetFailedTurns();
    }
  }

  onTermEnd({ isHandingOver }: { readonly isHandingOver: boolean }): void {
    this.#wasHandingOver = isHandingOver;
  }

  /**
   * Counts a failed turn if this node has again hung or been cut off as the leader. A clean
   * handover, such as that of a page that freezes, costs nothing and does not count.
   */
  onSuccession({ id, reason }: Predecessor, successor: Member, wasVacated: boolean): void {
    this.#predecessorId = wasVacated ? undefined : id;
    const isLost = id === this.#self?.id && (reason === 'silent' || reason === 'merged');
    // A page that has just loaded can lead alone before it meets the others.
    const isNewcomer = reason === 'merged' && this.#engine.isFromOtherSide?.(successor.instance);
    // In a quorum, a healthy leader also loses its term if the target of its transfer hangs.
    if (!isLost || isNewcomer || this.#wasHandingOver) return;

    // Otherwise a `confirm()` now and then would bring old code back for a minute each time.
    const now = this.#engine.platform.now();
    const isRepeat = now < this.#lostTurnAt + MAX_RECOVERY_MS;
    const wasBrief = now < this.#termStartedAt + RECOVERY_MS;
    if (isRepeat && (wasBrief || this.#stalledMs >= RECOVERY_MS)) this.giveWay('hang');
    this.#lostTurnAt = now;
  }

  /** This node cannot hold the work, so older members may have it, if there are any. */
  giveWay(cause: GivingWay['cause'] = 'stuck'): void {
    if (this.olderCount > 0) this.#placement.giveWay(cause);
  }

  reclaim({ isOpen }: { readonly isOpen: boolean }): boolean {
    const { givingWay, hasRelapsed } = this.#placement;
    // A tab that makes a call is awake. If older code has opened, a server that did not answer may
    // be back, but each further attempt of code that is really stuck would stop the work.
    const mayWork = givingWay?.cause === 'hang' || (givingWay !== null && isOpen && !hasRelapsed);
    if (mayWork) this.#placement.forgetFailedTurns();
    return mayWork;
  }

  get isGivingWay(): boolean {
    return this.#placement.givingWay !== null;
  }

  get olderCount(): number {
    return this.#engine.members.filter((member) => this.compare(member) < 0).length;
  }

  /** An outdated leader hands over without starting its old code. */
  recovery(): Promise<void> | undefined {
    const engine = this.#engine;
    // A new leader vetoes everyone until they have listed their services.
    const isNewTerm = engine.platform.now() < this.#termStartedAt + LISTING_MS;
    const isWaiting = this.#newer.some((member) => {
      if (!isNewTerm) return !this.#hasFailed(member) && this.#canTakeOver(member);
      // Any other member may have only thrown, and is then about to take its failed turns back.
      const hasGivenWay = this.#hasFailed(member) && member.id === this.#predecessorId;
      return !hasGivenWay && member.candidate && engine.responseTimeoutMs(member.id) > 0;
    });
    if (!isWaiting) return undefined;

    // A member can become viable without an event, and the policy would notice that seconds later.
    this.#handover.review();
    return pause(engine.platform, RECHECK_MS);
  }

  propose(): Proposal | undefined {
    const versionOf = (member: Member) => this.#features.versionOf(member) ?? 0;
    const preferred = this.#newer.filter((member) => !this.#hasFailed(member));
    preferred.sort((a, b) => versionOf(b) - versionOf(a));
    if (preferred.length === 0) return undefined;

    // The work is held back for these, so the usual backoff would be an outage.
    const able = preferred.filter((member) => this.#canTakeOver(member));
    if (able.length > 0) return { reason: REASON, targets: able, maxBackoffMs: MAX_BACKOFF_MS };
    // The policy asks again every few seconds, by when a member that is waking up is steady.
    return { reason: REASON, targets: preferred.filter((each) => this.#isSteady(each)) };
  }

  veto(member: Member, reason: HandoverReason): string | undefined {
    // A tab that has just been reloaded into a deploy that hangs is also the visible one.
    if (CONVENIENCES.includes(reason) && this.isNewer(member) && this.#hasFailed(member)) {
      return 'its newer code has been hanging';
    }

    // A hang in an earlier term does not excuse a throw in this one.
    const isStuck = this.#placement.givingWay?.epoch === this.#engine.epoch;
    const isGivingWay = isStuck && REPAIRS.includes(reason);
    return this.compare(member) < 0 && !isGivingWay ? 'it has a lower version' : undefined;
  }

  isNewer(member: Member): boolean {
    return this.compare(member) > 0;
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

  get #newer(): Member[] {
    const self = this.#self;
    // This runs before each call to a service, and most nodes with services have no version.
    if (!self || this.#features.versionOf(self) === undefined) return [];
    return this.#engine.members.filter((member) => this.compare(member, self) > 0);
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
const REPAIRS: readonly HandoverReason[] = ['service-failed', 'work-stuck'];
const CONVENIENCES: readonly HandoverReason[] = ['hidden', 'shared-worker'];
/** Time for a member to tell a new leader about its services and its job. */
const LISTING_MS = 2000;
const RECHECK_MS = 100;
const MAX_BACKOFF_MS = 1000;
