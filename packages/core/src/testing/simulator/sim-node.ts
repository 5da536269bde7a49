import type { Member } from '../../base/member.ts';
import type { Strategy } from '../../engines/mesh/machine/election/strategy.ts';
import type { Detection } from '../../engines/mesh/machine/options.ts';
import { MeshNode } from '../../engines/mesh/mesh-node.ts';
import type { JoinOptions } from '../../engines/mesh/options.ts';
import type { Quorum } from '../../engines/mesh/quorum.ts';
import type { Observation } from './invariants.ts';
import type { SimClockFault } from './sim-clock.ts';
import type { SimPlatform } from './sim-platform.ts';

/** One public event of a node, with ids in place of members. */
export interface SimEvent {
  /** Virtual milliseconds. */
  readonly at: number;
  readonly type: string;
  /** For `change`: the leader's id, or `null` if there is no leader. */
  readonly leader?: string | null;
  readonly previous?: string | null;
  readonly epoch?: number;
  /** For member events: the member's id. */
  readonly member?: string;
  readonly reason?: string;
  /** For `statechange`: the new state. */
  readonly state?: string;
  /** The rule of a `violation`, or the code of a `fault`. */
  readonly code?: string;
}

/** A regular node that also records its events. @beta */
export type SimNode = MeshNode & {
  /** Public events of the node and of its leadership, oldest first. */
  readonly events: readonly SimEvent[];
};

/** Options for one simulated node. They override those of the simulation. @beta */
export interface SimNodeOptions
  extends Partial<
    Omit<JoinOptions, 'cluster' | 'transport' | 'id' | 'election' | 'signal' | 'store'>
  > {
  readonly election?: () => Strategy | Quorum;
  readonly detection?: Partial<Detection>;
  /** As in `join()` from `@doyen/core/tabs`. Only for `engine: 'tabs'`. */
  readonly hangTimeoutMs?: number;
  /**
   * As in `join()`. `true` gives the node a simulated store, which survives its restarts and fails
   * through `sim.store(id)`. A voter always has one. Only for `engine: 'mesh'`.
   */
  readonly store?: JoinOptions['store'] | true;
  /** If `false`, the node has no store and only observes quorum elections. */
  readonly voter?: boolean;
  /**
   * For `replicated()`, nodes with the same device are tabs of one browser. They share storage that
   * outlives them. @defaultValue the id
   */
  readonly device?: string;
  /** Initial clock skew and drift, as in `sim.clock()`. */
  readonly clock?: SimClockFault;
}

/** Observes a node. */
export interface SimNodeWatcher {
  recorded(event: SimEvent): void;
  observed(observation: Observation): void;
  now(): number;
}

/** Records a node's events and forwards observations for the checkers to `watcher`. */
export function watchNode(node: MeshNode, platform: SimPlatform, watcher: SimNodeWatcher): SimNode {
  const events: SimEvent[] = [];
  record(node, (event) => {
    const dated = { at: watcher.now(), ...event };
    events.push(dated);
    watcher.recorded(dated);
  });
  observe(node, platform, watcher);
  return Object.defineProperty(node, 'events', { value: events, enumerable: true }) as SimNode;
}

export function electionMode(election: JoinOptions['election']): 'quorum' | 'rank' {
  return election && 'elect' in election ? 'quorum' : 'rank';
}

/** Takes a snapshot of a node's public state for the checkers. */
export function readOf(node: MeshNode): Observation {
  const { isSelf, epoch, current } = node.leadership;
  return {
    type: 'read',
    node,
    isSelf,
    epoch,
    leader: current,
    isOver: node.hasEnded,
    memberCount: node.members.length,
  };
}

function record(node: MeshNode, add: (event: Omit<SimEvent, 'at'>) => void): void {
  for (const type of MEMBER_EVENTS) {
    node.addEventListener(type, ({ member }) => add({ type, member: member.id }));
  }
  node.addEventListener('memberleave', ({ type, member, reason }) => {
    add({ type, member: member.id, reason });
  });

  node.addEventListener('statechange', ({ type, state }) => add({ type, state }));
  node.addEventListener('violation', ({ type, rule, detail }) => {
    add({ type, code: rule, reason: detail });
  });
  node.addEventListener('fault', ({ type, code, message }) => add({ type, code, reason: message }));
  if (node instanceof MeshNode) recordVoters(node, add);

  node.leadership.addEventListener('change', ({ type, leader, previous, epoch, reason }) => {
    add({ type, leader: idOf(leader), previous: idOf(previous), epoch, reason });
  });
  node.leadership.addEventListener('overrun', ({ type, epoch }) => add({ type, epoch }));
}

function recordVoters(node: MeshNode, add: (event: Omit<SimEvent, 'at'>) => void): void {
  node.voters.addEventListener('change', () => {
    const { config, role } = node.voters;
    const voters = config?.voters.map(({ id }) => id).join(' ') ?? 'unknown';
    const version = config ? ` ${config.epoch}.${config.version}` : '';
    add({ type: 'voters', state: role, reason: `${voters}${version}` });
  });
}

function observe(node: MeshNode, platform: SimPlatform, watcher: SimNodeWatcher): void {
  watcher.observed({ type: 'started', node });

  const leave = node.leave.bind(node);
  // Every departure goes through leave(), because simulated pages never unload.
  node.leave = () => {
    watcher.observed({ type: 'ended', node, how: 'left' });
    return leave();
  };

  const { leadership } = node;
  const setCandidacy = leadership.setCandidacy.bind(leadership);
  leadership.setCandidacy = (isCandidate) => {
    setCandidacy(isCandidate);
    watcher.observed({ type: 'candidacy', node, isCandidate });
  };

  node.addEventListener('statechange', ({ state, error }) => {
    if (state === 'failed') watcher.observed({ type: 'failed', node, code: error?.code });
  });
  for (const type of ['memberjoin', 'membersuspect', 'memberalive'] as const) {
    node.addEventListener(type, ({ member }) => watcher.observed({ type, node, member }));
  }
  node.addEventListener('memberleave', ({ member, reason }) => {
    const local = platform.now();
    watcher.observed({ type: 'memberleave', node, member, reason, local });
  });

  leadership.addEventListener('change', ({ leader, epoch, previous, reason }) => {
    const local = platform.now();
    watcher.observed({ type: 'change', node, leader, epoch, previous, reason, local });
  });
}

function idOf(member: Member | null): string | null {
  return member?.id ?? null;
}

const MEMBER_EVENTS = [
  'memberjoin',
  'membersuspect',
  'memberalive',
  'memberupdate',
  'linkchange',
] as const;
