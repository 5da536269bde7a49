import type { ChangeReason, LeaveReason } from '../../base/reasons.ts';
import type { FenceEntry } from './sim-fence.ts';

export interface Identity {
  readonly id: string;
  readonly instance: string;
}

/** An input to the checkers. `at` is virtual time, and `local` is the node's monotonic time. */
export type Observation =
  | {
      readonly type: 'change';
      readonly node: Identity;
      readonly leader: Identity | null;
      readonly epoch: number;
      readonly previous: Identity | null;
      readonly reason: ChangeReason;
      readonly local: number;
    }
  | { readonly type: 'memberjoin'; readonly node: Identity; readonly member: Identity }
  | {
      readonly type: 'membersuspect' | 'memberalive';
      readonly node: Identity;
      readonly member: Identity;
    }
  | {
      readonly type: 'memberleave';
      readonly node: Identity;
      readonly member: Identity;
      readonly reason: LeaveReason;
      readonly local: number;
    }
  /** A message from `from` reached `node`. */
  | {
      readonly type: 'received';
      readonly node: Identity;
      readonly from: Identity;
      readonly local: number;
    }
  /** A snapshot of a node's public state, taken after it ran. */
  | {
      readonly type: 'read';
      readonly node: Identity;
      readonly isSelf: boolean;
      readonly epoch: number;
      readonly leader: Identity | null;
      /** Whether the node has left or failed. */
      readonly isOver: boolean;
      readonly memberCount: number;
    }
  /** The application set the node's candidacy. */
  | { readonly type: 'candidacy'; readonly node: Identity; readonly isCandidate: boolean }
  /** A `change` event reached an application whose latest term had this `epoch`. */
  | {
      readonly type: 'term';
      readonly node: Identity;
      readonly epoch: number;
      readonly isAborted: boolean;
      readonly change: { readonly leader: Identity | null; readonly epoch: number };
    }
  /** A node resumed after a pause of `stalledMs` on its own clock. */
  | {
      readonly type: 'stalled';
      readonly node: Identity;
      readonly isSelf: boolean;
      readonly stalledMs: number;
    }
  /** A node has just received `freeze`, or is about to receive `resume`. */
  | { readonly type: 'frozen'; readonly node: Identity; readonly isSelf: boolean }
  /** A node left, closed its links, or crashed. */
  | { readonly type: 'ended'; readonly node: Identity; readonly how: 'left' | 'closed' | 'crashed' }
  /**
   * The signaling server has lost a node or has answered while it was silent, or its port has
   * refused a connection.
   */
  | { readonly type: 'away' | 'paused'; readonly node: Identity }
  | { readonly type: 'started'; readonly node: Identity }
  | { readonly type: 'failed'; readonly node: Identity; readonly code: string | undefined }
  | { readonly type: 'fence'; readonly name: string; readonly entry: FenceEntry }
  /** The nodes that claim a quorum lease at the same instant. */
  | { readonly type: 'leases'; readonly holders: readonly Identity[] }
  /** The running tabs that claim leadership. */
  | {
      readonly type: 'claims';
      readonly claims: readonly { readonly node: Identity; readonly epoch: number }[];
      readonly at: number;
    }
  /** The browser's counter failed, so this epoch may be reused after all tabs close. */
  | { readonly type: 'unstored'; readonly epoch: number }
  | { readonly type: 'queue'; readonly what: string; readonly count: number; readonly max: number };

/** Checks an invariant. Returns a description of the violation, or `null`. */
export type Checker = (observed: Observation) => string | null;

export interface CheckerOptions {
  readonly suspicionMs: number;
  readonly minLeaderSuspicionMs: number;
  /** Whether each epoch has at most one leader. Rank-based elections do not ensure this (E3). */
  readonly exclusiveEpochs: boolean;
  /** Whether a non-candidate may lead as a last resort, as in quorum elections (Q3). */
  readonly hasLastResort?: boolean;
}

/** Combines all checkers into one that returns the first violation. */
export function allCheckers(options: CheckerOptions): Checker {
  const [epochs, evictions] = [epochChecker(), evictionChecker(options)];
  const departures = [departureChecker(), duplicateChecker()];
  const [changes, claims] = [changeChecker(), claimChecker()];
  const authors = authorChecker(options.exclusiveEpochs);
  const stalls = stallChecker(options.minLeaderSuspicionMs);
  const roster = rosterChecker();
  const [rivals, self, size] = [rivalChecker(), selfChecker(options.hasLastResort), sizeChecker()];

  // Most observations are messages, so dispatch by type instead of running every checker.
  const checkers: Record<Observation['type'], readonly Checker[]> = {
    change: [epochs, self, evictions, changes, authors],
    memberjoin: [roster, size, evictions],
    membersuspect: [evictions],
    memberalive: [evictions],
    memberleave: [roster, evictions, ...departures],
    received: [evictions, rivals],
    read: [epochs, self, rivals, size],
    away: [evictions],
    paused: [evictions],
    candidacy: [self],
    term: [termChecker()],
    stalled: [stalls],
    frozen: [stalls, self],
    started: [size, ...departures],
    ended: [evictions, rivals, ...departures],
    failed: departures,
    fence: [fenceChecker()],
    leases: [leaseChecker()],
    claims: [claims],
    unstored: [changes, authors, claims],
    queue: [boundChecker()],
  };

  return (observed) => {
    for (const check of checkers[observed.type]) {
      const violation = check(observed);
      if (violation !== null) return violation;
    }
    return null;
  };
}

/** E4: the epoch of an instance never decreases. */
export function epochChecker(): Checker {
  const epochs = new Map<string, number>();
  return (observed) => {
    if (observed.type !== 'read' && observed.type !== 'change') return null;

    const { node, epoch } = observed;
    const before = epochs.get(node.instance) ?? 0;
    if (epoch >= before) {
      if (epoch > before) epochs.set(node.instance, epoch);
      return null;
    }
    return `E4: the epoch of ${node.id} went back from ${before} to ${epoch}`;
  };
}

/** E4: the epoch increases whenever the leader changes. */
export function changeChecker(): Checker {
  const latest = new Map<string, { readonly leader: Identity; readonly epoch: number }>();
  const unstored = new Set<number>();

  return (observed) => {
    if (observed.type === 'unstored') unstored.add(observed.epoch);
    if (observed.type !== 'change' || observed.leader === null) return null;

    const { node, leader, epoch } = observed;
    const before = latest.get(node.instance);
    latest.set(node.instance, { leader, epoch });
    if (before === undefined || before.leader.instance === leader.instance) return null;
    if (epoch > before.epoch || unstored.has(epoch)) return null;
    return `E4: ${node.id} follows ${leader.id} after ${before.leader.id} without a higher epoch than ${epoch}`;
  };
}

/** E3: a leader claims an epoch before others follow it, and never claims it twice. */
export function authorChecker(exclusive: boolean): Checker {
  const authors = new Map<number, Set<string>>();
  const claimed = new Map<string, number>();
  const unstored = new Set<number>();

  return (observed) => {
    if (observed.type === 'unstored') unstored.add(observed.epoch);
    if (observed.type !== 'change' || observed.leader === null) return null;

    const { node, leader, epoch } = observed;
    if (node.instance !== leader.instance) {
      if (authors.get(epoch)?.has(leader.instance)) return null;
      return `E3: ${node.id} follows ${leader.id} in epoch ${epoch}, which ${leader.id} never claimed`;
    }

    const before = claimed.get(node.instance) ?? 0;
    claimed.set(node.instance, epoch);
    if (epoch <= before) return `E3: ${node.id} claims epoch ${epoch} after epoch ${before}`;

    const known = authors.get(epoch) ?? new Set();
    authors.set(epoch, known.add(node.instance));
    const isExclusive = exclusive && !unstored.has(epoch);
    return isExclusive && known.size > 1 ? `E3: epoch ${epoch} has ${known.size} authors` : null;
  };
}

/**
 * E5, E8, E13: a node that claims leadership names itself as leader, is a candidate, is still
 * running, and has not already stepped down or been frozen in this epoch. With a quorum, a
 * non-candidate may lead if it alone has the newest state (Q3).
 */
export function selfChecker(hasLastResort = false): Checker {
  const nonCandidates = new Set<string>();
  const latest = new Map<string, number>();
  const lost = new Map<string, number>();

  return (observed) => {
    if (observed.type === 'candidacy') {
      if (observed.isCandidate) nonCandidates.delete(observed.node.instance);
      else nonCandidates.add(observed.node.instance);
    }
    if (observed.type === 'change' && observed.leader?.instance !== observed.node.instance) {
      lost.set(observed.node.instance, observed.epoch);
    }
    if (observed.type === 'frozen') {
      const { instance } = observed.node;
      lost.set(instance, latest.get(instance) ?? 0);
    }

    if (observed.type !== 'read') return null;
    const { node, leader, epoch, isOver } = observed;
    latest.set(node.instance, epoch);
    if (!observed.isSelf) return null;

    if (leader?.instance !== node.instance) {
      return `E5: ${node.id} claims leadership, but names ${leader?.id ?? 'nobody'}`;
    }
    if (isOver) return `E8: ${node.id} claims leadership after stopping`;
    if (!hasLastResort && nonCandidates.has(node.instance)) {
      return `E13: ${node.id} leads without being a candidate`;
    }
    if (epoch > (lost.get(node.instance) ?? 0)) return null;
    return `E8: ${node.id} resumes its lost term of epoch ${epoch}`;
  };
}

/**
 * E6: two leaders of the same epoch resolve the conflict once they can communicate.
 *
 * Both may lead while partitioned (E3), and a paused node receives its queued messages in a burst.
 * The checker therefore waits for both 30 messages in each direction and 8 seconds. Every ping
 * carries the claim, so by then each node has seen the other's many times.
 */
export function rivalChecker(): Checker {
  const leading = new Map<string, number>();
  const received = new Map<string, { count: number; readonly since: number }>();

  return (observed) => {
    if (observed.type === 'ended') leading.delete(observed.node.instance);
    if (observed.type === 'read') {
      const { node, isSelf, epoch } = observed;
      if (isSelf) leading.set(node.instance, epoch);
      else leading.delete(node.instance);
    }

    if (observed.type !== 'received' || leading.size < 2) return null;
    const { node, from, local } = observed;
    const epoch = leading.get(node.instance);
    if (epoch === undefined || epoch !== leading.get(from.instance)) return null;

    const key = `${epoch} ${from.instance} ${node.instance}`;
    const there = received.get(key) ?? { count: 0, since: local };
    received.set(key, there);
    there.count += 1;

    const back = received.get(`${epoch} ${node.instance} ${from.instance}`);
    const hasEnoughMessages = Math.min(there.count, back?.count ?? 0) > UNDECIDED_MESSAGES;
    if (!hasEnoughMessages || local - there.since < UNDECIDED_MS) return null;
    return `E6: ${node.id} and ${from.id} are connected, but both lead in epoch ${epoch}`;
  };
}

/** Q7: a term's signal aborts before the `change` event that ends the term. */
export function termChecker(): Checker {
  return (observed) => {
    if (observed.type !== 'term' || observed.isAborted) return null;
    const { node, epoch, change } = observed;
    if (change.leader?.instance === node.instance && change.epoch === epoch) return null;
    return `Q7: ${node.id} is notified of epoch ${change.epoch} before the signal of its term ${epoch} aborts`;
  };
}

/** M11: a roster has no more members than there were ids, and none that never started. */
export function sizeChecker(): Checker {
  const [ids, instances] = [new Set<string>(), new Set<string>()];

  return (observed) => {
    if (observed.type === 'started') {
      ids.add(observed.node.id);
      instances.add(observed.node.instance);
    }
    if (observed.type === 'memberjoin' && !instances.has(observed.member.instance)) {
      return `M11: ${observed.node.id} knows a ${observed.member.id} that never started`;
    }
    if (observed.type !== 'read' || observed.memberCount <= ids.size) return null;
    return `M11: ${observed.node.id} knows ${observed.memberCount} members of ${ids.size} ids`;
  };
}

/** E8: a node never claims leadership while frozen or after a long pause. */
export function stallChecker(minLeaderSuspicionMs: number): Checker {
  return (observed) => {
    if (observed.type === 'frozen' && observed.isSelf) {
      return `E8: ${observed.node.id} claims leadership while it is frozen`;
    }
    if (observed.type !== 'stalled' || !observed.isSelf) return null;
    const { node, stalledMs } = observed;
    if (stalledMs <= minLeaderSuspicionMs) return null;
    return `E8: ${node.id} claims leadership after a pause of ${stalledMs} ms`;
  };
}

/**
 * M1, M7: joins and leaves alternate, a roster holds one instance per id, and an instance that left
 * voluntarily or was replaced never returns.
 */
export function rosterChecker(): Checker {
  const rosters = new Map<string, { present: Map<string, string>; final: Set<string> }>();
  return (observed) => {
    if (observed.type !== 'memberjoin' && observed.type !== 'memberleave') return null;

    const { node, member } = observed;
    const roster = rosters.get(node.instance) ?? { present: new Map(), final: new Set() };
    rosters.set(node.instance, roster);
    const known = roster.present.get(member.id);

    if (observed.type === 'memberjoin') {
      roster.present.set(member.id, member.instance);
      if (known !== undefined) return `M1: ${member.id} joins ${node.id} without having left it`;
      if (!roster.final.has(member.instance)) return null;
      return `M7: ${member.id} is back at ${node.id} after it left or was replaced`;
    }

    roster.present.delete(member.id);
    if (observed.reason === 'leave' || observed.reason === 'replaced') {
      roster.final.add(member.instance);
    }
    if (known === member.instance) return null;
    return `M1: ${member.id} leaves ${node.id} without having joined it`;
  };
}

/**
 * M5: a node neither evicts a member within the suspicion window nor abandons a silent leader
 * before the minimum timeout. Silence is measured on the observer's clock, from the last message it
 * received. Messages from a member that cannot receive do not count (M20).
 */
export function evictionChecker(
  options: Pick<CheckerOptions, 'suspicionMs' | 'minLeaderSuspicionMs'>,
): Checker {
  const { suspicionMs, minLeaderSuspicionMs } = options;
  const received = new Map<string, Map<string, InboundTraffic>>();
  const away = new Set<string>();
  const paused = new Set<string>();
  /** Pairs in which the first node hears the second. Idle pairs have one-way stretches too. */
  const hearing = new Set<string>();
  const pairOf = (node: Identity, member: Identity) => `${node.instance} ${member.instance}`;

  const judge = (what: string, of: Identity, by: Identity, local: number, minMs: number) => {
    const silence = local - (received.get(by.instance)?.get(of.instance)?.heardAt ?? -Infinity);
    // Allow half a millisecond for rounding errors from clock rates.
    if (silence >= minMs - 0.5) return null;
    return `M5: ${by.id} ${what} ${of.id} after ${Math.round(silence)} ms of silence`;
  };

  return (observed) => {
    if ('member' in observed) {
      const pair = pairOf(observed.node, observed.member);
      if (observed.type === 'memberjoin' || observed.type === 'memberalive') hearing.add(pair);
      else hearing.delete(pair);
    }

    // Signaling stops listing a node that has ended, and members pass that on (M21).
    if (observed.type === 'away' || observed.type === 'ended') {
      away.add(observed.node.instance);
    } else if (observed.type === 'paused') {
      paused.add(observed.node.instance);
    } else if (observed.type === 'received') {
      const { node, from, local } = observed;
      const senders = received.get(node.instance) ?? new Map<string, InboundTraffic>();
      const traffic = senders.get(from.instance) ?? { ...NO_TRAFFIC };
      received.set(node.instance, senders.set(from.instance, traffic));

      traffic.oneWaySince = Math.min(traffic.oneWaySince, local);
      const isOneWay = local >= traffic.oneWaySince + ONE_WAY_MS;
      if (isOneWay && !hearing.has(pairOf(from, node))) traffic.deafUntil = local + DEAF_MS;
      if (local >= traffic.deafUntil) traffic.heardAt = local;

      const reverse = received.get(from.instance)?.get(node.instance);
      if (reverse) reverse.oneWaySince = Infinity;
    } else if (observed.type === 'memberleave' && observed.reason === 'evicted') {
      const { node, member, local } = observed;
      return judge('evicts', member, node, local, suspicionMs);
    } else if (observed.type === 'change' && observed.reason === 'silent' && observed.previous) {
      const { node, previous, local } = observed;
      // Whether it is true or false, a `paused` hint never cuts into the lease (E8, M16b).
      const waitMs =
        minLeaderSuspicionMs + (paused.has(previous.instance) ? LEASE_MARGIN_MS : QUIET_MS);
      const minMs = away.has(previous.instance) ? AWAY_QUIET_MS : waitMs;
      return judge('gives up', previous, node, local, minMs);
    }
    return null;
  };
}

/** What one node has received from another, on the receiver's clock. */
interface InboundTraffic {
  heardAt: number;
  /** The first message since the sender last received anything in return. */
  oneWaySince: number;
  deafUntil: number;
}

const NO_TRAFFIC: InboundTraffic = {
  heardAt: -Infinity,
  oneWaySince: Infinity,
  deafUntil: -Infinity,
};

/** M5, M7: `leave` is reported only for a member that left, and `gone` for one that ended. */
export function departureChecker(): Checker {
  const ended = new Map<string, 'left' | 'closed' | 'crashed'>();
  return (observed) => {
    if (observed.type === 'ended') {
      if (ended.get(observed.node.instance) !== 'left') {
        ended.set(observed.node.instance, observed.how);
      }
      return null;
    }

    // A node that its store has failed says goodbye too (E22b).
    if (
      observed.type === 'failed' &&
      ['storage-corrupt', 'storage-conflict', 'outdated-version'].includes(observed.code ?? '')
    ) {
      ended.set(observed.node.instance, 'left');
    }

    if (observed.type !== 'memberleave') return null;
    const { node, member, reason } = observed;
    const how = ended.get(member.instance);
    if (reason === 'leave' && how !== 'left') return `M7: ${node.id} says that ${member.id} left`;
    if (reason === 'gone' && how === undefined) {
      return `M5: ${node.id} says that ${member.id} is gone`;
    }
    return null;
  };
}

/** M1: a node fails as a duplicate only while another instance of its id runs. */
export function duplicateChecker(): Checker {
  const running = new Map<string, Set<string>>();
  return (observed) => {
    if (observed.type === 'ended') running.get(observed.node.id)?.delete(observed.node.instance);
    if (observed.type !== 'started' && observed.type !== 'failed') return null;

    const { id, instance } = observed.node;
    const instances = running.get(id) ?? new Set();
    running.set(id, instances);
    if (observed.type === 'started') {
      instances.add(instance);
      return null;
    }

    instances.delete(instance);
    if (observed.code !== 'duplicate-id' || instances.size > 0) return null;
    return `M1: ${id} fails as a duplicate, but no other instance of it runs`;
  };
}

/** X1: a fence never admits a lower epoch, and admits one holder per epoch. */
export function fenceChecker(): Checker {
  const latest = new Map<string, FenceEntry>();
  return (observed) => {
    if (observed.type !== 'fence' || observed.entry.verdict !== 'admitted') return null;
    const { name, entry } = observed;
    const before = latest.get(name)?.token;
    latest.set(name, entry);
    if (before === undefined || entry.token.epoch > before.epoch) return null;
    if (entry.token.epoch === before.epoch && entry.token.holder === before.holder) return null;
    return `X1: fence ${name} admitted epoch ${entry.token.epoch} of ${entry.token.holder} after epoch ${before.epoch} of ${before.holder}`;
  };
}

/** Q6: no two leases are valid at one instant. */
function leaseChecker(): Checker {
  return (observed) => {
    if (observed.type !== 'leases' || observed.holders.length < 2) return null;
    return `Q6: ${observed.holders.map(({ id }) => id).join(' and ')} lead at the same time`;
  };
}

/**
 * B5: a tab steps down promptly once another leads in a newer epoch. The two may overlap briefly,
 * because the lock can be stolen from a running tab.
 */
export function claimChecker(): Checker {
  let newest = 0;
  let overtaken = new Map<string, number>();
  const unstored = new Set<number>();

  return (observed) => {
    if (observed.type === 'unstored') unstored.add(observed.epoch);
    if (observed.type !== 'claims') return null;

    const { claims, at } = observed;
    const stored = claims.filter(({ epoch }) => !unstored.has(epoch));
    newest = Math.max(newest, ...stored.map(({ epoch }) => epoch));
    const older = stored.filter(({ epoch }) => epoch < newest);
    overtaken = new Map(
      older.map(({ node: { instance } }) => [instance, overtaken.get(instance) ?? at]),
    );

    const late = older.find(
      ({ node }) => at - (overtaken.get(node.instance) ?? at) > STEAL_NOTICE_MS,
    );
    if (late === undefined) return null;
    return `B5: ${late.node.id} still leads in epoch ${late.epoch} after another has led in ${newest}`;
  };
}

/** M11: nothing grows without bound. */
export function boundChecker(): Checker {
  return (observed) => {
    if (observed.type !== 'queue' || observed.count <= observed.max) return null;
    return `M11: ${observed.what} holds ${observed.count}, more than ${observed.max}`;
  };
}

/** About 15 seconds of pings and pongs, or half that when both ends ping. */
const UNDECIDED_MESSAGES = 30;
const UNDECIDED_MS = 8_000;
/** How long a running tab may take to notice that its lock was stolen. */
const STEAL_NOTICE_MS = 50;
/** The silence after which a member can be suspected. */
const QUIET_MS = 1_500;
/**
 * A member may count as deaf once traffic has been one-way for this long, and stay so for `DEAF_MS`
 * (M20).
 */
const ONE_WAY_MS = 3_000;
const DEAF_MS = 10_000;
/** The shorter silence that suffices for a leader that the signaling server has lost (M17). */
const AWAY_QUIET_MS = 1_000;
/** By how much a lease outlasts `minLeaderSuspicionMs` (E8). */
const LEASE_MARGIN_MS = 1_250;
