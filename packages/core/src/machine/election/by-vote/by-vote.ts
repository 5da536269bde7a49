import { emit, violation, wake } from '../../context.ts';
import type { LeaveReason, TermEndReason } from '../../effect.ts';
import type { Link } from '../../links/links.ts';
import { others } from '../../members/roster.ts';
import { epochOf, seeEpoch, type View } from '../../members/view.ts';
import type { MemberRecord } from '../../wire/record.ts';
import { isYielded } from '../current-claim.ts';
import { Election, type ElectionMessage } from '../election.ts';
import { type Bar, bar, isAble, lift, liftExpired, STEADY_MS } from '../eligibility.ts';
import { denialOf, receiveAck, receiveAsk, receiveBeat, voteOf } from './ballot.ts';
import type { AskMessage, BallotMessage, BeatMessage } from './ballot-message.ts';
import { CandidateRole } from './candidate.ts';
import { DurableBallot, type FollowingEffect } from './durable-ballot.ts';
import { Evidence } from './evidence.ts';
import { FollowerRole } from './follower.ts';
import { Founding } from './founding.ts';
import { LeaderRole } from './leader.ts';
import type { QuorumSettings } from './settings.ts';
import type { VoterConfig } from './voter-config.ts';
import { VoterMessages } from './voter-messages.ts';
import type { ChangeDone, StorageProblem, VoterRole, VotersChange, Voting } from './voting.ts';

/**
 * An election by votes: a node leads in an epoch that a majority of the voters has granted it, for as long as
 * a majority acknowledges its beats. The ballot decides about votes, epochs and configs. The parts around it
 * know the time and the other members, and tell the application.
 */
export class QuorumElection extends Election implements Voting {
  readonly #settings: QuorumSettings;
  readonly #messages: VoterMessages;
  readonly #evidence: Evidence;
  readonly #durable: DurableBallot;
  readonly #founding: Founding;
  readonly #asFollower: FollowerRole;
  readonly #asCandidate: CandidateRole;
  readonly #asLeader: LeaderRole;
  /** The voters, and this node's role among them, as the application was told last. */
  #told: { readonly config: VoterConfig | null; readonly role: VoterRole };
  /** When this node's last long stall ended. */
  #resumedAt = -Infinity;

  constructor(view: View, settings: QuorumSettings) {
    super(view, settings.electionTimeoutMs[0]);
    this.#settings = settings;
    this.#messages = new VoterMessages(view);
    this.#evidence = new Evidence(view, settings);
    this.#durable = new DurableBallot(view, settings, (effect) => this.#carryOut(effect));
    this.#asFollower = new FollowerRole(view, settings);
    const parts = {
      view,
      settings,
      messages: this.#messages,
      current: this.current,
      bars: this.bars,
      evidence: this.#evidence,
      durable: this.#durable,
      asFollower: this.#asFollower,
    };
    this.#founding = new Founding(parts);
    this.#asCandidate = new CandidateRole(parts);
    this.#asLeader = new LeaderRole({
      ...parts,
      founding: this.#founding,
      offer: this.offer,
      transfer: (id) => this.transfer(id),
      endTerm: (reason) => this.#endTerm(reason),
    });
    this.#told = { config: null, role: this.role };
    bar(this.view, this.bars, 'voteless');
  }

  get config(): VoterConfig | null {
    return this.#durable.config;
  }

  get role(): VoterRole {
    return this.#durable.role;
  }

  get evidence(): unknown {
    return this.#evidence.newest;
  }

  validUntil(now: number): number {
    const { validUntil } = this.#asLeader;
    return validUntil > now ? validUntil : 0;
  }

  // Requests of the application.

  fenced(highestEpoch: number): void {
    seeEpoch(this.view, highestEpoch);
    this.giveUp('fenced');
  }

  changeVoters(change: VotersChange, done: ChangeDone): void {
    this.#asLeader.changeVoters(change, done);
  }

  ask(): void {
    this.#asLeader.hurry();
  }

  isConfirmed(since: number): boolean {
    return this.#asLeader.acknowledgedAt >= since;
  }

  // What the machine tells this election.

  restore(bytes: Uint8Array | null, freshId: string): void {
    this.#durable.restore(bytes, freshId);
    // A voter that has had a record before may have promised something.
    if (bytes) this.#asFollower.heard(null);
    this.#founding.hurry();
  }

  storageFailed(problem: StorageProblem, message: string): void {
    this.#endTerm('storage-failed');
    this.#durable.fail(problem, message);
    wake(this.view);
  }

  stored(ticket: number): void {
    this.#durable.stored(ticket);
    this.#founding.hurry();
  }

  stalled(gapMs: number): void {
    // The clock may have jumped, and this voter would vote against a leader sooner than it has promised (Q6).
    this.#asFollower.heard(this.#asFollower.leader);
    const { view, bars } = this;
    if (gapMs <= view.options.detection.minLeaderSuspicionMs) return;
    const isRepeated = view.now - gapMs < this.#resumedAt + STEADY_MS;
    this.#resumedAt = view.now;
    // A leader that keeps resuming just before the election timeout would never be replaced (Q13).
    const isUnsteady = bars.has('stalled') || (isRepeated && this.#asLeader.isPublic);
    if (isUnsteady && others(view).some(isAble)) bar(view, bars, 'stalled', STEADY_MS);
    this.#asLeader.doubt();
  }

  override rosterChanged(change: LeaveReason | 'update'): void {
    super.rosterChanged(change);
    const { claim } = this.view;
    // A leader that leaves gives up its lease. One that is only thought dead may still hold it.
    const isReleased = isYielded(this.view) || change === 'leave';
    if (claim && isReleased) this.#asFollower.released(claim.instance);
    this.#founding.hurry();
  }

  poll(now: number): void {
    this.#founding.poll(now);
    this.#tellRole();
    liftExpired(this.view, this.bars);
    const isAway = this.current.leader?.hint === 'away';
    if (this.current.poll() && isAway) this.#asFollower.hurry();
    this.#asLeader.poll(now);
    this.#asCandidate.poll(now);
  }

  // Messages of other nodes.

  receive(own: ElectionMessage, sender: MemberRecord, link: Link): void {
    const from = sender.instance;
    if (own.type === 'transfer') {
      return this.#durable.whenStored(() => this.#takeTransfer(own.epoch, from, link));
    }
    if (own.type === 'fenced') {
      return violation(this.view, link.peer, 'E12', '"fenced", where voters decide');
    }
    const group = this.#durable.ballot?.record.group ?? '';
    const message = this.#messages.read(own.payload, sender, group, link.peer);
    if (!message) return;
    this.#durable.whenStored(() => this.#take(message, from));
    wake(this.view);
  }

  #take(message: BallotMessage, from: string): void {
    switch (message.type) {
      case 'ask':
        return this.#takeAsk(message);
      case 'vote':
        return this.#asCandidate.vote(message);
      case 'beat':
        return this.#takeBeat(message);
      case 'ack':
        this.#durable.step((ballot) => receiveAck(ballot, message));
        return this.#asLeader.acknowledged(message);
      case 'config':
        this.#durable.takeConfig(message.group, message.config);
    }
    this.#founding.heard(message, from);
  }

  #takeAsk(ask: AskMessage): void {
    const { ballot } = this.#durable;
    if (!ballot) return;
    // A voter stands only when it knows that all founders have stored the first config.
    if (ask.group === ballot.record.group) this.#durable.founded();
    const own = this.#evidence.read();
    const role = this.#asLeader.isOn ? this.#asLeader : this.#asFollower;
    const reluctance = role.reluctance(ask, ballot.record.epoch);
    const isRecent = this.#evidence.compare(ask.evidence, own) >= 0;
    const context = { reluctance, isRecent, evidence: own };
    if (!ask.isTrial) return this.#durable.step((voter) => receiveAsk(voter, ask, context));
    const denial = denialOf(ballot, ask, context);
    if (denial === 'evidence') this.#asFollower.knowsMore = true;
    this.#messages.send(ask.candidate.instance, voteOf(ballot, ask, denial, ballot.record, own));
  }

  #takeBeat(beat: BeatMessage): void {
    const { instance } = beat.leader;
    this.#durable.step((ballot) => receiveBeat(ballot, beat, this.#evidence.read()));
    if (beat.epoch !== this.#durable.reached || this.#asLeader.isOn) return;
    this.#durable.founded();
    this.#asFollower.heard(instance);
    this.#asCandidate.end();
  }

  /** The leader permits this node to stand at once (Q10). */
  #takeTransfer(epoch: number, from: string, link: Link): void {
    const { reached } = this.#durable;
    // The leader repeats its offer; once this node has stood, the offer is of an earlier epoch.
    if (epoch < reached) return;
    if (epoch === reached && from === this.#asFollower.leader)
      return this.#asCandidate.permitted({ epoch, instance: from });
    violation(this.view, link.peer, 'Q10', 'an offer of a node that does not lead');
  }

  // Steps that the methods above share.

  #carryOut(effect: FollowingEffect): void {
    switch (effect.type) {
      case 'reply':
        return this.#messages.send(effect.to, effect.message);
      case 'won':
        return this.#evidence.elected(this.#asCandidate.end());
      case 'lead':
        return this.#asLeader.begin();
      case 'follow':
        return this.#endTerm(this.offer.to === null ? 'higher-epoch' : 'transferred');
    }
  }

  /** This node's term, its candidacy, or its way from one to the other is over. */
  #endTerm(reason: TermEndReason): void {
    const { isPublic, acknowledgedAt } = this.#asLeader;
    // A leader that stood still, and has heard of no majority since, does not stand at once: another
    // voter should lead next (E8).
    if (isPublic && !Number.isFinite(acknowledgedAt)) {
      bar(this.view, this.bars, 'stalled', STEADY_MS);
    }
    this.#asLeader.end(reason === 'transferred');
    this.#asCandidate.end();
    this.#durable.standDown();
    if (isPublic) {
      emit(this.view, { type: 'termend', epoch: epochOf(this.view), reason });
      this.current.giveUp(reason);
    }
    // The other voters have time to stand first.
    this.#asFollower.open(this.#settings.electionTimeoutMs[0]);
  }

  protected override adopt(claim: MemberRecord): void {
    // A node that has won a later epoch goes on.
    if (claim.claimed > this.#durable.reached) this.giveUp('higher-epoch');
    super.adopt(claim);
    this.offer.end(this.offer.to === claim.instance);
  }

  protected giveUp(reason: TermEndReason): void {
    // A node that may not lead any more also ends its candidacy.
    if (this.#asLeader.isOn || this.bars.has(reason as Bar)) this.#endTerm(reason);
  }

  protected rival({ claimed }: MemberRecord, link: Link): void {
    violation(this.view, link.peer, 'Q8', `two leaders of epoch ${claimed}`);
  }

  /** Tells the application, once, when the voters or this node's role among them have changed. */
  #tellRole(): void {
    const { config, role } = this;
    const before = this.#told;
    if (config === before.config && role === before.role) return;
    this.#told = { config, role };
    if (role === 'voter') lift(this.view, this.bars, 'voteless');
    else bar(this.view, this.bars, 'voteless');
    // All founders have stored the first config: there may be votes.
    if (before.role === 'founding' && this.#asFollower.leader === null) this.#asFollower.open();
    emit(this.view, { type: 'voterschange' });
  }
}
