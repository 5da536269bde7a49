import type { FaultCode } from '../base/fault.ts';
import type { SendResult } from '../base/link.ts';
import type { Member } from '../base/member.ts';
import type { ChangeReason, FailureCode, NodeState, TermEndReason } from '../base/reasons.ts';
import type { Engine, EngineEvent, EngineListener, OutgoingMessage } from '../node/engine.ts';
import { EventQueue } from '../node/event-queue.ts';
import type { Browser, PageEvent } from './browser.ts';
import { LeaderLock, type LeaderLockListener } from './leader-lock.ts';
import type { HereMessage } from './message.ts';
import type { Peer } from './peer.ts';
import { isOlder, Presence, type PresenceListener } from './presence.ts';

/**
 * The tabs of one browser. The browser knows which of them live (`Presence`) and which one leads
 * (`LeaderLock`), so there are no votes here. It does not know whether the leader hangs: the others
 * ask the leader again and again, and take its lock away when it does not answer.
 */
export class TabsEngine implements Engine, PresenceListener, LeaderLockListener {
  state: NodeState = 'joining';
  /** False until the application has named the epoch to start above: this tab does not lead before. */
  hasMinEpoch = true;
  readonly host: Browser;
  readonly #presence: Presence;
  readonly #lock: LeaderLock;
  readonly lifetime = new AbortController();
  #listener!: EngineListener;
  readonly #events: EventQueue<EngineEvent>;
  #published: { readonly leader: Member | null; readonly epoch: number } = {
    leader: null,
    epoch: 0,
  };
  /** Until then this tab lets others lead. */
  #cooldownUntil = 0;
  /** Until then this tab lets others lead, also once one has led, as a fence has refused it (X4). */
  #fencedUntil = 0;
  #wasFenced = false;
  /** When a leader was last heard. */
  #leaderSeenAt: number;
  /** Doubled with each theft that brought no leader: tabs that steal often keep each other from leading. */
  #stealBackoffMs: number;
  readonly #ownHangTimeoutMs: number;
  readonly #heartbeatMs: number;
  /** Until then this tab waits whether its last theft of the locks brings a leader. */
  #nextStealAt = 0;
  /** The leader waits for this tab to take the lead. */
  #isChosen = false;
  /** This tab last stole the lock from a tab that had never introduced itself. */
  #hasDeposedUnknownTab = false;
  #handover: { readonly to: Peer; readonly done: (isDone: boolean) => void } | null = null;

  constructor(browser: Browser, cluster: string, self: Member, hangTimeoutMs: number) {
    const root = `doyen/${encodeURIComponent(cluster)}/`;
    this.host = browser;
    this.#events = new EventQueue(browser, (event) => this.#listener(event));
    this.#ownHangTimeoutMs = hangTimeoutMs;
    this.#stealBackoffMs = hangTimeoutMs;
    this.#heartbeatMs = Math.min(HEARTBEAT_MS, hangTimeoutMs / 6);
    this.#leaderSeenAt = browser.now();
    this.#presence = new Presence(browser, root, self, this);
    this.#lock = new LeaderLock(browser, root, this, hangTimeoutMs);
  }

  // What the handles read and ask for.

  get members(): readonly Member[] {
    return this.#presence.members;
  }

  get leader(): Member | null {
    return this.#lock.epoch ? this.#presence.self : (this.#leadingPeer?.member ?? null);
  }

  get epoch(): number {
    return this.#lock.highestEpoch;
  }

  validUntil(): number {
    return this.#lock.safeUntil;
  }

  rtt(memberId: string): number | undefined {
    return this.#presence.peer(memberId)?.rttMs;
  }

  get introductionsDueAt(): number {
    if (this.#presence.isComplete) return 0;
    // A silent tab is usually frozen, unless it held the leader lock: then it is only blocked.
    return this.#hasDeposedUnknownTab ? Infinity : this.#presence.openedAt + ANSWER_MS;
  }

  responseTimeoutMs(memberId: string): number {
    const peer = this.#presence.peer(memberId);
    if (peer?.member?.status !== 'alive') return 0;
    const isHung = this.host.now() - peer.pingedAt >= 2 * this.#heartbeatMs;
    return isHung ? 0 : ANSWER_MS;
  }

  keepAlive(): void {
    this.detectStall();
    if (this.#lock.epoch) this.#presence.pushHeartbeats(1.5 * this.#heartbeatMs);
  }

  start(listener: EngineListener): void {
    this.#listener = listener;
    this.host.onfault = (code, message) => this.fault(code, message);
    this.host.watchPage((event) => this.#onPageEvent(event), this.lifetime.signal);
    this.#presence.open();
    this.#lock.queue();
    this.host.timer(() => this.onDiscoveryComplete(), ANSWER_MS);
    this.#heartbeat();
  }

  async leave(): Promise<void> {
    this.#end('left');
  }

  resign(): void {
    this.#cooldownUntil = this.#queueLater();
    this.#lock.release('resigned');
  }

  /** Has this tab ask for the lead again after a while; gives when. */
  #queueLater(): number {
    // Browsers fire some timers a little early, when this tab could not ask yet.
    this.host.timer(() => this.#lock.queue(), COOLDOWN_MS + 50);
    return this.host.now() + COOLDOWN_MS;
  }

  async transfer(memberId: string): Promise<boolean> {
    const to = this.#presence.peer(memberId);
    if (!to?.member || !mayLead(to.member)) return false;
    return new Promise((resolve) => {
      const done = (isDone: boolean): void => {
        cancel();
        this.#handover = null;
        resolve(isDone);
      };
      const cancel = this.host.timer(() => {
        to.post({ type: 'keep' });
        done(false);
      }, HANDOVER_MS);
      this.#handover = { to, done };
      to.post({ type: 'take' });
    });
  }

  fenced(highestEpoch: number): void {
    // A fence that is far ahead has outlived the count of this browser. One that is a little ahead, and refuses again,
    // is probably used by another browser: the two must not take it from each other all the time.
    const isClose = highestEpoch < this.epoch + CONTENDED_EPOCH_GAP;
    if (isClose && this.#wasFenced) this.#cooldownUntil = this.#fencedUntil = this.#queueLater();
    this.#wasFenced = true;
    // The fence knows of this term's epoch, or of a higher one.
    this.#lock.observeEpoch(Math.max(highestEpoch, this.epoch + 1), 'fenced');
  }

  confirm(): Promise<boolean> {
    return this.#lock.confirm();
  }

  setCandidacy(candidate: boolean): void {
    this.#presence.change({ candidate });
    if (candidate) this.#lock.queue();
    else this.#lock.release('resigned');
  }

  setMeta(meta: unknown): void {
    this.#presence.change({ meta });
  }

  send(message: OutgoingMessage): SendResult {
    return this.#presence.send(message);
  }

  // What the lock asks and tells.

  get ownLock(): string {
    return this.#presence.lockName;
  }

  get isHandingOver(): boolean {
    return this.#handover !== null;
  }

  get isEligible(): boolean {
    const { self, isOpen } = this.#presence;
    return mayLead(self) && isOpen && this.hasMinEpoch && this.host.now() >= this.#cooldownUntil;
  }

  onTermStart(epoch: number): void {
    this.#listener({ type: 'termstart', epoch });
    this.#onLeader('elected');
    // The work has begun before this: it wakes the other tabs, which then compete for the processor.
    this.#presence.announce();
    this.onDiscoveryComplete();
  }

  onTermEnd(epoch: number, reason: TermEndReason): void {
    // The signals of the term abort before another tab or listener hears of its end.
    this.#listener({ type: 'termend', epoch, reason });
    // When this tab leaves, its goodbye tells the others.
    if (reason !== 'left') this.#presence.announce();
    this.#publish(reason === 'resigned' || reason === 'transferred' ? reason : 'vacated');
  }

  fault(code: FaultCode, message: string, cause?: unknown): void {
    this.emit({ type: 'fault', code, message, cause });
  }

  // What the other tabs tell.

  get leaderStatus(): Pick<HereMessage, 'epoch' | 'leads' | 'hangTimeoutMs'> {
    return {
      epoch: this.epoch,
      leads: this.#lock.epoch > 0,
      hangTimeoutMs: this.#ownHangTimeoutMs,
    };
  }

  onAnnouncement(peer: Peer, { epoch }: HereMessage): void {
    this.#lock.observeEpoch(epoch);
    if (peer !== this.#leadingPeer) return this.#publish('vacated');
    const isHandedOver = this.#handover?.to === peer;
    this.#onLeader(isHandedOver ? 'transferred' : 'elected');
    if (isHandedOver) this.#handover?.done(true);
    this.#lock.queue();
  }

  onHandover(by: Peer, isChosen: boolean): void {
    if (by !== this.#leadingPeer) return;
    this.#isChosen = isChosen;
    if (!isChosen) return;
    this.#cooldownUntil = 0;
    this.#lock.steal(() => this.#isChosen);
  }

  onPeerGone(peer: Peer, reason: 'leave' | 'gone'): void {
    if (this.#handover?.to === peer) this.#handover.done(false);
    this.#publish(reason);
  }

  onFailure(code: FailureCode, message: string): void {
    this.#end('failed', { code, message });
  }

  onDiscoveryComplete(): void {
    if (this.state === 'joining') this.#enter('joined');
    this.emit({ type: 'introduced' });
  }

  /** Reports events one after the other: an event that a listener causes waits for the current one. */
  emit(event: EngineEvent): void {
    this.#events.push(event);
    this.#events.flush();
  }

  // Who leads.

  get #leadingPeer(): Peer | undefined {
    return [...this.#presence.peers].find(({ here }) => here?.leads && here.epoch === this.epoch);
  }

  #onLeader(reason: ChangeReason): void {
    this.#markLeaderAlive();
    this.#cooldownUntil = this.#fencedUntil;
    this.#publish(reason);
  }

  /** Notes that there is a leader, and that it answers. */
  #markLeaderAlive(): void {
    this.#leaderSeenAt = this.host.now();
    this.#stealBackoffMs = this.#ownHangTimeoutMs;
  }

  /** Tells of a change of the leader or of its epoch, once. */
  #publish(reason: ChangeReason): void {
    const { leader, epoch } = this;
    const { leader: previous, epoch: previousEpoch } = this.#published;
    const isSame = leader?.instance === previous?.instance;
    if (isSame && (leader === null || epoch === previousEpoch)) return;
    this.#published = { leader, epoch };
    this.emit({ type: 'change', leader, epoch, previous, reason });
    this.#presence.watch(this.#leadingPeer);
  }

  /** Lets this tab lead, above the epoch that the application has named. */
  leadAbove(minEpoch: number): void {
    this.#lock.observeEpoch(minEpoch);
    this.hasMinEpoch = true;
    // A leader below that epoch steps down, and somebody leads above it.
    this.#presence.announce();
    this.#lock.queue();
  }

  // Whether the leader hangs.

  #heartbeat(): void {
    if (this.lifetime.signal.aborted) return;
    this.#check();
    this.host.timer(() => this.#heartbeat(), this.#heartbeatMs);
  }

  #check(): void {
    this.detectStall();
    // A browser may refuse this tab its channels for good: opening them again without a pause would be a storm.
    if (this.#presence.self.status === 'alive' && !this.#presence.isOpen) {
      this.#presence.open();
      this.#lock.queue();
    }
    const at = this.host.now();
    if (this.#lock.epoch) this.#markLeaderAlive();
    const leader = this.#leadingPeer;
    if (leader?.post({ type: 'ping', at })) leader.pingedAt = Math.min(leader.pingedAt, at);
    this.#presence.watch(this.#isSilent(QUIET_MS) ? undefined : this.#leadingPeer);
    const rank = this.#rank;
    const isDue =
      at >= this.#nextStealAt && this.#isSilent(this.#hangTimeoutMs + rank * HEARTBEAT_MS);
    if (!isDue || !this.isEligible || this.#presence.mayBeLedByOtherVersion) return;
    this.#nextStealAt = at + (1 + rank) * this.#stealBackoffMs;
    this.#stealBackoffMs *= 2;
    this.#hasDeposedUnknownTab = !leader;
    this.#lock.steal(() => this.#isSilent(this.#hangTimeoutMs));
  }

  detectStall(): void {
    this.#lock.detectStall();
  }

  /** After a standstill this tab gives the leader time to answer before it takes it for one that hangs. */
  onStall(): void {
    for (const peer of this.#presence.peers) peer.pingedAt = Infinity;
    this.#leaderSeenAt = this.host.now();
  }

  onMessage(peer: Peer): void {
    peer.pingedAt = Infinity;
    if (peer === this.#leadingPeer) this.#markLeaderAlive();
  }

  /** No leader answers: it hangs, or there is none. One that hangs may never have answered this tab. */
  #isSilent(forMs: number): boolean {
    return this.host.now() >= this.#leaderSeenAt + forMs;
  }

  /** The leader relies on its own timeout to decide when it is safe, so a follower never undercuts it. */
  get #hangTimeoutMs(): number {
    return Math.max(this.#ownHangTimeoutMs, this.#leadingPeer?.here?.hangTimeoutMs || 0);
  }

  /** How many tabs go before this one when the leader hangs: the older ones. */
  get #rank(): number {
    const { members, self } = this.#presence;
    const { leader } = this;
    return members.filter((tab) => tab !== leader && mayLead(tab) && isOlder(tab, self)).length;
  }

  // The page.

  #onPageEvent(event: PageEvent): void {
    if (event === 'tick') this.#check();
    else if (event === 'pagehide') this.#end('left');
    else if (event === 'hidden' || event === 'visible') {
      this.#presence.change({ visibility: event });
    } else if (event === 'freeze' || event === 'cached') {
      // Within this very task: the page may not run again for hours.
      this.#presence.change({ status: 'suspect' });
      this.#lock.release('frozen');
      if (event === 'cached') this.#presence.hide();
    } else if (this.#presence.self.status !== 'alive') {
      this.detectStall();
      this.#presence.open();
      this.#presence.change({ status: 'alive' });
      this.#lock.queue();
    }
  }

  #end(state: 'left' | 'failed', error?: { code: FailureCode; message: string }): void {
    if (this.lifetime.signal.aborted) return;
    this.lifetime.abort();
    this.#handover?.done(false);
    this.#lock.release('left');
    this.#presence.close();
    this.#enter(state, error);
  }

  #enter(state: NodeState, error?: { code: FailureCode; message: string }): void {
    const previous = this.state;
    this.state = state;
    this.emit({ type: 'statechange', state, previous, error });
  }
}

function mayLead({ candidate, status }: Member): boolean {
  return candidate && status === 'alive';
}

/** A leader that is silent for this long counts as hung. */
export const DEFAULT_HANG_TIMEOUT_MS = 3000;
/** A leader that answers nothing for so long may have ended while no other tab can lead and say so. */
const QUIET_MS = 1000;
/** How often a tab asks the leader whether it answers, and how long it lets an older one go first. */
const HEARTBEAT_MS = 500;
/** So long a leader that resigned, or that a fence has refused, lets others lead. */
const COOLDOWN_MS = 10_000;
/** Browsers that take a fence from each other are fewer epochs apart. */
const CONTENDED_EPOCH_GAP = 16;
/** What a handover may take before the leader leads on. */
const HANDOVER_MS = 5000;
/** Tabs answer in milliseconds, busy ones a little later, frozen ones not at all. */
const ANSWER_MS = 1500;
