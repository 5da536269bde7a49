import { Log } from './log.ts';
import { type Election, Member, NAMES, type Surroundings } from './member.ts';
import { type Span, Timeline } from './timeline.ts';

/** The visitor's latest fault, and what has been seen of its effects. */
export interface Incident {
  readonly kind: 'crash' | 'split' | 'pause';
  readonly at: number;
  /** The member that was leading, and its job. */
  readonly victim: Member;
  readonly job: Span;
  /** The smaller side of a split. Empty for other faults. */
  readonly minority: readonly string[];
  /** The first job that another member has started since. */
  successor?: Span | undefined;
  /** When the network healed, or the victim restarted or resumed. */
  endedAt?: number;
}

/** Five members that share a log. The page calls `tick()` to move a fault along. */
export class Cluster implements Surroundings {
  /** Random, so that a second tab or an earlier cluster stays out of this one. */
  readonly name = `election-${Math.random().toString(36).slice(2)}`;
  readonly election: Election;
  readonly log: Log;
  readonly timeline = new Timeline();
  readonly members = NAMES.map((name) => new Member(name, this));
  readonly createdAt = performance.now();
  incident: Incident | null = null;
  /** The error or fault that keeps the members from meeting, if there is one. */
  problem: unknown;
  /** Whether a member has reported `no-leader`, and nobody has led since. */
  isStarved = false;
  /** Whether all five members have met. */
  hasStarted = false;
  readonly #lifetime = new AbortController();

  constructor({ election, hasFence }: { readonly election: Election; readonly hasFence: boolean }) {
    this.election = election;
    this.log = new Log({ hasFence });

    // A visitor who clicks through the choices would otherwise open connections for each one.
    const start = () => this.#join().catch((error) => this.onProblem(error));
    const timer = setTimeout(start, START_MS);
    this.signal.addEventListener('abort', () => clearTimeout(timer));
  }

  tick(): void {
    if (this.#hasLeader) this.isStarved = false;

    // A member that ran its job before it had met the others would write as its own leader.
    if (this.isUnited) {
      this.problem = undefined;
      this.hasStarted = true;
      for (const member of this.members) member.startJob();
    }

    const { incident } = this;
    if (!incident) return;
    incident.successor ??= this.timeline.spans.find(
      ({ kind, member, from }) =>
        kind === 'job' && member !== incident.victim.name && from > incident.at,
    );

    // The visitor ends a split. A victim returns once its successor has been seen at work.
    if (incident.kind === 'split' || incident.endedAt) return;
    const dueAt = (incident.successor?.from ?? incident.at + MAX_FAILOVER_MS) + RETURN_MS;
    if (performance.now() >= dueAt) this.end();
  }

  /** Does nothing until the cluster has recovered from the last fault. */
  inject(kind: Incident['kind']): void {
    const [job] = this.timeline.jobs;
    const victim = this.members.find(({ name }) => name === job?.member);
    if (!this.isSettled || !job || !victim) return;

    const neighbor = NAMES.at(NAMES.indexOf(victim.name) - 1) as string;
    const minority = kind === 'split' ? [victim.name, neighbor] : [];
    this.incident = { kind, at: performance.now(), victim, job, minority };

    if (kind === 'crash') victim.crash();
    else if (kind === 'pause') victim.pauseBeforeNextWrite();
    else this.#applyCuts();
  }

  /** Ends the current fault. */
  end(): void {
    const { incident } = this;
    if (!incident || incident.endedAt) return;
    incident.endedAt = performance.now();

    if (incident.kind === 'split') this.#applyCuts();
    else if (incident.kind === 'pause') incident.victim.resume();
    else this.#restart(incident.victim);
  }

  close(): void {
    // A node waits for its job before it leaves.
    for (const member of this.members) member.resume();
    this.#lifetime.abort();
  }

  onProblem(problem: unknown): void {
    this.problem = problem;
  }

  onNoLeader(): void {
    // The smaller side of a split has no leader either, but the visitor has asked for that.
    this.isStarved = !this.#hasLeader;
  }

  get signal(): AbortSignal {
    return this.#lifetime.signal;
  }

  get isSplit(): boolean {
    return this.incident?.kind === 'split' && !this.incident.endedAt;
  }

  /** Whether every member hears every other, and all follow the same leader. */
  get isUnited(): boolean {
    const nodes = this.members.map(({ node }) => node);
    const leader = nodes.find((node) => node?.leadership.isSelf);
    if (!leader) return false;

    return nodes.every((node) => {
      const heard = node?.members.filter(({ status }) => status === 'alive');
      return heard?.length === NAMES.length && node?.leadership.current?.id === leader.id;
    });
  }

  get isSettled(): boolean {
    const isFaulty = this.incident !== null && !this.incident.endedAt;
    const haveJobs = this.members.every(({ hasJob }) => hasJob);
    return !isFaulty && haveJobs && this.isUnited && this.timeline.jobs.length === 1;
  }

  isCut(one: string, other: string): boolean {
    const minority = this.incident?.minority ?? [];
    return this.isSplit && minority.includes(one) !== minority.includes(other);
  }

  /** The first in line joins first, so that the visitor does not start with a handover. */
  async #join(): Promise<void> {
    const [first, ...rest] =
      this.election === 'highest' ? [...this.members].reverse() : this.members;
    const node = await first?.join();
    await node?.ready();
    await Promise.all(rest.map((member) => member.join()));
  }

  /**
   * The member becomes a candidate when its job starts. If it led alone until its links opened, it
   * would lose the merge and go to the back of the line, even with the highest id.
   */
  #restart(member: Member): void {
    member.join({ candidate: false }).catch((error) => this.onProblem(error));
  }

  get #hasLeader(): boolean {
    return this.members.some(({ node }) => node?.leadership.isSelf);
  }

  #applyCuts(): void {
    for (const member of this.members) {
      member.cutOffFrom(NAMES.filter((other) => this.isCut(member.name, other)));
    }
  }
}

const START_MS = 250;
/** Long enough to read who has taken over. */
const RETURN_MS = 3000;
/** If nobody has taken over by then, the victim returns anyway. */
const MAX_FAILOVER_MS = 25_000;
