import { isDue, wake } from '../../context.ts';
import { isAmnesty } from '../../members/detector.ts';
import type { Entry } from '../../members/entry.ts';
import { others } from '../../members/roster.ts';
import type { View } from '../../members/view.ts';
import { type Bars, isAble } from '../eligibility.ts';
import { compareInQueue } from '../strategy.ts';
import { type Ballot, receiveVote, stand } from './ballot.ts';
import type { Permit, VoteMessage } from './ballot-message.ts';
import { Campaign } from './campaign.ts';
import type { DurableBallot } from './durable-ballot.ts';
import type { Evidence } from './evidence.ts';
import type { FollowerRole } from './follower.ts';
import type { QuorumSettings } from './settings.ts';
import { TimerProbe } from './timer-probe.ts';
import type { VoterMessages } from './voter-messages.ts';

interface CandidateParts {
  readonly view: View;
  readonly settings: QuorumSettings;
  readonly messages: VoterMessages;
  readonly bars: Bars;
  readonly evidence: Evidence;
  readonly durable: DurableBallot;
  readonly asFollower: FollowerRole;
}

/** This node while it stands for election: when, after which trial, and how long it asks (Q4, Q5). */
export class CandidateRole {
  readonly #parts: CandidateParts;
  readonly #probe = new TimerProbe();
  #campaign: Campaign | null = null;

  constructor(parts: CandidateParts) {
    this.#parts = parts;
  }

  /** Ends the candidacy; gives the evidence of the voters that have granted it. */
  end(): readonly string[] {
    const evidence = this.#campaign?.evidence ?? [];
    this.#campaign = null;
    return evidence;
  }

  vote(vote: VoteMessage): void {
    this.#campaign?.count(vote);
    this.#parts.durable.step((ballot) => receiveVote(ballot, vote));
  }

  /** Stands at once, with the leader's permit (Q10). */
  permitted(permit: Permit): void {
    if (this.#mayStand) this.#ask(false, permit);
  }

  poll(now: number): void {
    const { ballot, role } = this.#parts.durable;
    if (role === 'voter') this.#probe.poll(this.#parts.view);
    if (!ballot || ballot.isStoring || ballot.role === 'leader') return;
    if (this.#campaign) this.#pollCampaign(this.#campaign, now);
    else this.#pollStand(ballot);
  }

  #pollStand(ballot: Ballot): void {
    if (ballot.role !== 'follower' || !this.#mayStand) return;
    const { settings, asFollower, view } = this.#parts;
    // A voter that has missed its time has coarse timers. One that ranks before it may just have woken it.
    const isLate = view.now > asFollower.standsAt(this.#rank, false) + LATE_MS;
    const isThrottled =
      isLate || this.#probe.isThrottled || view.self.record.hidden || view.stall.gridMs > 0;
    const at = asFollower.standsAt(this.#rank, isThrottled);
    if (isDue(view, at)) this.#ask(settings.preVote);
  }

  #pollCampaign(campaign: Campaign, now: number): void {
    const { view, messages, durable, asFollower } = this.#parts;
    const { question, tally } = campaign;
    if (question.isTrial && tally === 'won') return this.#ask(false);
    if (tally === 'lost' || now >= campaign.until) {
      this.#campaign = null;
      durable.standDown();
      asFollower.failed();
      return wake(view);
    }
    for (const { id } of campaign.due(now)) messages.sendTo(id, question);
    wake(view, campaign.poll());
  }

  /** Asks for votes or, in a trial, whether there would be some. */
  #ask(isTrial: boolean, permit: Permit | null = null): void {
    const { durable, evidence, view } = this.#parts;
    const { epochSeen } = view;
    if (!isTrial) durable.step((ballot) => stand(ballot, epochSeen));
    const { ballot } = durable;
    if (!ballot?.record.config) return;
    const { group, config, epoch: reached } = ballot.record;
    const epoch = isTrial ? Math.max(reached, epochSeen) + 1 : reached;
    const about = { group, isTrial, epoch, candidate: ballot.self, config, permit };
    this.#campaign = new Campaign({ type: 'ask', ...about, evidence: evidence.read() }, view.now);
    wake(view);
  }

  get #mayStand(): boolean {
    const { view, bars, durable, asFollower } = this.#parts;
    if (durable.role !== 'voter' || durable.isStoring) return false;
    if (isAmnesty(view) || !view.isSettled) return false;
    // A voter that does not want to lead, or keeps stalling, stands as a last resort, if the others know less (Q3).
    return [...bars.keys()].every(
      (bar) => asFollower.knowsMore && (bar === 'unwilling' || bar === 'stalled'),
    );
  }

  /** How many living voters that want to lead come before this one (Q5): all, if it does not want to itself. */
  get #rank(): number {
    const { view, settings, bars } = this.#parts;
    const { self } = view;
    const isBefore = (entry: Entry) =>
      isAble(entry) &&
      entry.instance !== view.claim?.instance &&
      (bars.has('unwilling') || compareInQueue(entry.record, self.record, settings.rankBy) < 0);
    return others(view).filter(isBefore).length;
  }
}

/** A timer that is not throttled comes within this time. */
const LATE_MS = 30;
