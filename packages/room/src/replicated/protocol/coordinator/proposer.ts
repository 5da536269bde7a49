import type { Member } from '../../base.ts';
import { sizeOf } from '../../value/json.ts';
import { isSameStamp } from '../ballot.ts';
import { SHARED_STORAGE } from '../environment.ts';
import { extendHistory, type History, updateForFollower } from '../history.ts';
import type { Message } from '../messages.ts';
import { reviewProvisional } from '../modes/forks.ts';
import { type Report, votesOf } from '../modes/mode.ts';
import type { Snapshot } from '../snapshot.ts';
import { isQuorum, isSameVoterSet, type VoterSet } from '../voters.ts';
import type { BallotContext } from './context.ts';
import { Executor } from './executor.ts';
import { Follower } from './follower.ts';
import { Staging } from './staging.ts';
import type { TimerStake } from './timer-stake.ts';

/**
 * Paxos phase 2, repeated: proposes one step at a time. Calls that arrive in the meantime share the
 * next step (R4).
 */
export class Proposer {
  readonly followers = new Map<string, Follower>();
  /**
   * The last committed step of this ballot, or 0. Once set, it is at most one step behind the head.
   */
  committed = 0;
  /** When the step in flight was proposed, or `Infinity` if there is none. */
  proposedAt: number;
  readonly #context: BallotContext;
  readonly #executor: Executor;
  readonly #staging: Staging;
  /**
   * The state's clock minus the local monotonic one. Devices' wall clocks disagree, so using them
   * would make timers fire early or late after a failover (R10).
   */
  #clockOffset: number;
  #history: History;
  /** The history up to `committed`. */
  #committedHistory: History | null = null;
  #committedAt = -Infinity;

  constructor(context: BallotContext, history: History, timerStake: TimerStake) {
    this.#context = context;
    this.#history = history;
    this.#staging = new Staging(context);
    this.#executor = new Executor(context, this.#staging, timerStake);
    this.proposedAt = context.env.now();
    this.#clockOffset = history.head.time - this.proposedAt;
  }

  get head(): Snapshot {
    return this.#history.head;
  }

  addFollower(report: Report): void {
    this.followers.set(report.instance, new Follower(this.#context, report.instance, report));
  }

  onCalls(from: Member, message: Message<'calls'>): void {
    this.#executor.enqueue(from, message, this.head);
  }

  onReplay(from: string, { calls }: Message<'replay'>): void {
    this.#executor.onReplay(from, calls);
  }

  onAccepted(from: string, message: Message<'accepted'>): void {
    const follower = this.followers.get(from);
    if (!follower) return;

    follower.onAccepted(message);
    this.#executor.onSettled(from, message.settledId);
    this.#executor.timerStake.onAccepted(from, follower.stamp, this.head);
  }

  /** Takes back the step in flight. Nothing holds it, so its stamp can be used again (R20a). */
  onFull({ sequence, reason }: Message<'full'>): void {
    const committed = this.#committedHistory;
    if (!committed || committed === this.#history) return;
    if (!this.followers.get(SHARED_STORAGE)?.rewind(sequence)) return;
    this.#history = committed;
    this.#executor.undo(reason);
  }

  poll(): void {
    const { env, mode, ballot } = this.#context;
    const followers = [...this.followers.values()];
    this.#staging.poll(followers, this.head.voters);

    const holders = followers.filter(({ stamp }) => isSameStamp(stamp, this.head));
    if (this.committed === this.head.step || isQuorum(this.head.voters, votesOf(holders))) {
      if (this.committed < this.head.step) this.#committedAt = env.now();
      this.committed = this.head.step;
      this.#committedHistory = this.#history;
      this.proposedAt = Infinity;
      this.#propose();
    }

    const fields = { ballot, committed: this.committed, time: this.#time };
    for (const follower of followers) {
      const history = mode.isLearner(follower.instance) ? this.#committedHistory : this.#history;
      if (history) follower.poll(history, fields);
    }
  }

  get #time(): number {
    const { env, mode } = this.#context;
    this.#clockOffset = Math.max(this.#clockOffset, mode.minTime() - env.now());
    return Math.max(this.head.time, Math.floor(env.now() + this.#clockOffset));
  }

  #propose(): void {
    const { env } = this.#context;
    const { head } = this;
    const start = { ...head, step: head.step + 1, time: this.#time, voters: this.#nextVoters() };
    const stake = head.stake + this.#executor.timerStake.take(head);
    const next = reviewProvisional(this.#executor.run({ ...start, stake }));

    const hasWork =
      next.callers !== head.callers ||
      next.index > head.index ||
      next.stake > head.stake ||
      next.provisional !== head.provisional ||
      this.#holdsOldValue;
    if (hasWork || (next.voters !== head.voters && !this.#isAwaitingCalls)) {
      this.#history = extendHistory(this.#history, next);
      this.proposedAt = env.now();
    } else if (head.timers[0] && !this.#executor.isPaused) {
      env.wakeAt(env.now() + head.timers[0].dueAt - next.time);
    }
  }

  /**
   * A history keeps the value before its last step, and that step's patch. After a large change, an
   * empty step releases both, which a quiet room on a server would otherwise keep for hours (R42).
   */
  get #holdsOldValue(): boolean {
    const { env } = this.#context;
    const { head, previous, deltas } = this.#history;
    if (!env.isServer(env.self) || !previous || previous.value === head.value) return false;

    const addedBytes = sizeOf(deltas.at(-1)?.patch ?? null);
    const removedBytes = sizeOf(previous.value) + addedBytes - sizeOf(head.value);
    return Math.max(addedBytes, removedBytes) > LARGE_CHANGE_BYTES;
  }

  /**
   * A newcomer's first calls are just behind the acknowledgment that commits its joint step. If the
   * step that ends the change left without them, they would wait a round trip for the next one
   * (R30).
   */
  get #isAwaitingCalls(): boolean {
    const { env, mode } = this.#context;
    const isJoint = this.head.voters.length > 1;
    return isJoint && !env.isDue(this.#committedAt + mode.firstCallsMs);
  }

  /**
   * Voters change in two steps: first both sets must agree, then only the new one (R6). In a single
   * step, a majority of the old set and a majority of the new one could each commit without the
   * other.
   */
  #nextVoters(): readonly VoterSet[] {
    const { mode } = this.#context;
    const { voters } = this.head;
    const [current = {}, incoming] = voters;
    if (incoming) return [incoming];
    const caughtUp = [...this.followers.values()].filter((each) => this.#isCaughtUp(each));
    const desired = mode.desiredVoters(caughtUp, current);
    // Once proposed, the joint step blocks all actions until a quorum of the new set has accepted
    // it. So the change waits until such a quorum is already following this ballot.
    const canChange = !isSameVoterSet(desired, current) && isQuorum([desired], votesOf(caughtUp));
    return canChange ? [current, desired] : voters;
  }

  /**
   * A newcomer votes only once it has caught up, so that its download does not stall the room.
   * Among devices, a download that is too small to matter travels with the step that adds the voter
   * (R30).
   */
  #isCaughtUp(follower: Follower): boolean {
    const { stamp } = follower;
    const { mode, ballot } = this.#context;
    if (stamp.ballot === ballot) return follower.hasCaughtUp(this.#history);
    return sizeOf(updateForFollower(this.#history, stamp, this.committed)) <= mode.smallUpdateBytes;
  }
}

const LARGE_CHANGE_BYTES = 64 * 1024;
