import type { Hint, Lifecycle, LinkDownReason } from '../base/link.ts';
import type { Member } from '../base/member.ts';
import type { Failure, NodeState } from '../base/reasons.ts';
import { emit, isDue, isPlausible, violation, wake } from './context.ts';
import type { Effect } from './effect.ts';
import type { Elect, Election } from './election/election.ts';
import { bestLink, closeLink, createLink, type Link } from './links/links.ts';
import { handleData, type Outgoing, sendData } from './members/channels.ts';
import {
  beginGracePeriod,
  handleHint,
  handleLinkDown,
  isInGracePeriod,
  pollDetector,
} from './members/detector.ts';
import { hasMetAll, pollHello, pollSelfUpdate } from './members/gossip.ts';
import { handlePing, open } from './members/inbox.ts';
import { beginLeave, pollLeave } from './members/leave.ts';
import { merge } from './members/merge.ts';
import { pingNow, pollPing } from './members/pinger.ts';
import type { Redeliver, Redelivery } from './members/redelivery.ts';
import { isDuplicate, isOutnumbered } from './members/refusals.ts';
import { announce, changeSelf, entryOf, membersOf } from './members/roster.ts';
import { createView, epochOf, type View } from './members/view.ts';
import type { NodeOptions } from './options.ts';
import type { Message } from './wire/message.ts';
import type { MemberRecord } from './wire/record.ts';

export interface MachineOptions extends NodeOptions {
  /** How the cluster agrees on its leader. */
  readonly elect: Elect;
  /** Only `combine()` gives it, since members then may have several links. */
  readonly redeliver?: Redeliver | undefined;
}

/**
 * One node's membership and election, without clock, timers, randomness or I/O of its own. Each
 * input carries `now`; afterwards the host drains the effects and sets one timer for
 * `nextDeadline()`. Total: no remote input throws; it shows as a `violation` event.
 */
export class Machine {
  readonly election: Election;
  readonly #view: View;
  readonly #redelivery: Redelivery | undefined;
  #state: NodeState = 'joining';
  #isFrozen = false;
  /** Discovery has answered, and all peers that it named are linked. */
  #isDiscovered = false;

  constructor(options: MachineOptions) {
    this.#view = createView(options);
    this.#redelivery = options.redeliver?.(this.#view);
    this.election = options.elect(this.#view);
  }

  // The story of one input.

  /** Every input comes through here: `act` calls the methods below. `lateMs`: how late it is, if it is a timer. */
  input(now: number, act: (machine: this) => void, lateMs?: number): void {
    if (this.#hasEnded) return;
    const view = this.#view;
    view.now = now;
    const gapMs = view.stall.input(now, lateMs);
    if (gapMs > 0) this.#stalled(gapMs);
    act(this);
    this.#report();
    // Any answer may end the time after a stall in which nobody is judged (M9).
    if (isInGracePeriod(view)) wake(view);
    for (let turn = 0; now >= view.dueAt && !this.#hasEnded; turn++) {
      // The machine does the rest a millisecond later, so that the event loop has a turn in between.
      if (turn === MAX_TURNS) view.dueAt = now + 1;
      else this.#poll(view);
    }
  }

  #stalled(gapMs: number): void {
    const view = this.#view;
    beginGracePeriod(view, gapMs);
    this.election.stalled(gapMs);
    // Others may hold this node dead by now: it comes back as a new incarnation (M8).
    if (gapMs > view.options.detection.suspicionMs) changeSelf(view, {});
  }

  /** Hands the election what the members have found out. */
  #report(): void {
    const view = this.#view;
    for (const claim of view.claims.splice(0)) this.election.claimed(...claim);
    if (view.change) this.election.rosterChanged(view.change);
    view.change = null;
  }

  /** Lets every part do what is due, from the links up to the election. Each says when it is due next. */
  #poll(view: View): void {
    const { options, now } = view;
    view.dueAt = now + view.intervalMs;
    this.#pollRefusals(view);
    for (const link of view.links.values()) {
      pollHello(view, link);
      pollPing(view, link);
    }
    pollSelfUpdate(view);
    this.#redelivery?.poll();
    pollDetector(view);
    this.#report();
    view.isSettled ||=
      (this.#isDiscovered && hasMetAll(view)) || isDue(view, options.now + options.joinGraceMs);
    // Even a node that is cut off is `joined` first, which is what its application waits for.
    const isIsolated = view.isIsolated && this.#state !== 'joining';
    if (view.isSettled) this.#enter(isIsolated ? 'isolated' : 'joined');
    this.election.poll(now);
    if (pollLeave(view)) this.#enter('left');
  }

  /** A node on the smaller side of those that refuse each other does not lead (M18, E12). */
  #pollRefusals(view: View): void {
    const isIneligible = isOutnumbered(view);
    this.election.setIneligible('outnumbered', isIneligible);
    if (!isIneligible || !isDuplicate(view)) return;
    this.election.leave();
    this.#enter('failed', { code: 'duplicate-id', message: 'this id is used by two nodes' });
  }

  #enter(state: NodeState, error?: Failure): void {
    const previous = this.#state;
    if (previous === state || this.#hasEnded) return;
    this.#state = state;
    emit(this.#view, { type: 'statechange', state, previous, error });
  }

  drain(): Effect[] {
    return this.#view.effects.splice(0);
  }

  /** When the host must call `advance`; `Infinity` after the end, and in a frozen page that does not leave. */
  nextDeadline(): number {
    return this.#hasEnded || (this.#isFrozen && !this.#view.leave) ? Infinity : this.#view.dueAt;
  }

  advance(now: number): void {
    this.input(now, () => undefined, now - this.#view.dueAt);
  }

  // Reports of the transport and the host.

  receive(peer: string, bytes: Uint8Array): void {
    const link = this.#view.links.get(peer);
    const arrival = link && open(this.#view, bytes, link);
    // The sender may be a leader that this node had given up.
    this.#report();
    if (arrival) this.#dispatch(this.#view, ...arrival);
  }

  #dispatch(view: View, message: Message, from: string, link: Link): void {
    const { type } = message;
    // A node that is no member can only ping, and become one by its record (M8).
    const sender = entryOf(view, from);
    if (type === 'records') merge(view, message.records, from, link);
    else if (type === 'ping' || type === 'pong') {
      if (type === 'pong' && sender) this.#redelivery?.answered(message.sequence, sender);
      if (link.instance === from) handlePing(view, message, link);
    } else if (type === 'hello' || type === 'relay') {
      violation(view, link.peer, 'M11', `"${type}" inside a relay`);
    } else if (sender && type === 'channel') handleData(view, message, sender, link);
    else if (sender && type !== 'channel') this.election.receive(message, sender.record, link);
  }

  linkUp(peer: string, cost = 1): void {
    const view = this.#view;
    const { links, now, options } = view;
    if (links.size >= MAX_LINKS)
      return violation(view, peer, 'M11', `more than ${MAX_LINKS} links`);
    const link = createLink(peer, cost, now);
    // Spread, so that many links that come up together are not pinged together for ever.
    link.pingAt += options.random() * view.intervalMs;
    closeLink(view, peer);
    links.set(peer, link);
    wake(view);
  }

  linkDown(peer: string, why: LinkDownReason): void {
    handleLinkDown(this.#view, peer, why === 'closed');
    wake(this.#view);
  }

  hint(peer: string, kind: Hint): void {
    handleHint(this.#view, peer, kind);
    wake(this.#view);
  }

  /** Discovery has answered; `pending` of the peers that it named are still being linked. */
  discovery(pending: number): void {
    this.#isDiscovered = pending === 0;
    wake(this.#view);
  }

  lifecycle(kind: Lifecycle): void {
    if (kind === 'online') pingNow(this.#view);
    else if (kind === 'hidden' || kind === 'visible') {
      if (kind !== this.#view.self.member.visibility) this.#describe({ hidden: kind === 'hidden' });
    } else if (kind === 'pagehide') {
      // The page goes away for good: its goodbye goes out within this very task, and nothing after it.
      this.leave();
      this.#enter('left');
    } else {
      this.#isFrozen = kind === 'freeze';
      // Even after a short pause, messages that came during it may still wait in the queue (M9).
      if (!this.#isFrozen) this.#stalled(0);
      this.election.setIneligible('frozen', this.#isFrozen);
    }
    wake(this.#view);
  }

  // Requests of the application, beside those that go to the election.

  /** Announces the leave; the state is `left` when all have acknowledged it, or after 1 s (M7). */
  leave(): void {
    if (this.#view.leave) return;
    this.election.leave();
    beginLeave(this.#view);
  }

  setMeta(meta: unknown): void {
    this.#describe({ meta: JSON.stringify(meta) ?? '' });
  }

  #describe(patch: Partial<MemberRecord>): void {
    changeSelf(this.#view, patch);
    announce(this.#view, this.#view.self.instance, 'memberupdate');
  }

  /** False: no route. */
  channelSend(message: Outgoing): boolean {
    return sendData(this.#view, message, this.#redelivery);
  }

  /** Whether a cluster can have reached an epoch from the application; if not, a fault says so (E11). */
  checkEpoch(epoch: number, consequence: string): boolean {
    if (isPlausible(this.#view, epoch)) return true;
    const message = `no cluster can have reached epoch ${epoch}: ${consequence}`;
    emit(this.#view, { type: 'fault', code: 'epoch-out-of-reach', message });
    return false;
  }

  // Reads.

  get state(): NodeState {
    return this.#state;
  }

  get members(): readonly Member[] {
    return membersOf(this.#view);
  }

  get leader(): Member | null {
    return this.election.current.leader?.member ?? null;
  }

  get epoch(): number {
    return epochOf(this.#view);
  }

  /** Until when this node probably leads; 0 when it does not, also after a stall that no input has shown yet. */
  validUntil(now: number): number {
    return this.#view.stall.isOverdue(now) ? 0 : this.election.validUntil(now);
  }

  /** Round trip to a member in ms, when measured. */
  rtt(id: string): number | undefined {
    const entry = this.#view.alive.get(id);
    return entry && (bestLink(this.#view, entry.instance)?.rttMs ?? entry.indirect.rttMs);
  }

  get #hasEnded(): boolean {
    return this.#state === 'left' || this.#state === 'failed';
  }
}

/** No browser keeps more connections than this (Chromium stops at 500). */
const MAX_LINKS = 512;
/** After one input the machine polls its parts so often at most. */
const MAX_TURNS = 8;
