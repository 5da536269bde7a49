import { reactive } from 'vue';
import type { Command, Report } from './protocol.ts';
import { temporaryCluster } from './temporary-cluster.ts';

export type Fault = 'closed' | 'crashed' | 'hung';

/** What a member's worker last reported, and what the visitor has done to it. */
export interface Member {
  readonly name: string;
  status: 'joining' | 'running' | Fault;
  count: number;
  epoch: number;
  isLeader: boolean;
}

const NAMES = ['Ada', 'Bob', 'Eve'];
const REQUIRED_FEATURES = ['Worker', 'BroadcastChannel', 'indexedDB', 'structuredClone'] as const;
/** Long enough for the visitor to see that the member was gone. */
const REJOIN_MS = 1500;
/** Outlasts the hang timeout even after one hang has doubled it. */
const HANG_MS = 7500;
const HANG_WITHOUT_LOCKS_MS = 9000;

/** Runs three members in workers. The page only injects faults and watches; it is not a member. */
export class Election {
  readonly view = reactive({
    members: NAMES.map(
      (name): Member => ({ name, status: 'joining', count: 0, epoch: 0, isLeader: false }),
    ),
    /** The latest time from each kind of fault until another member reported that it leads. */
    failoverMs: {} as Partial<Record<Fault, number>>,
    news: '',
    problem: '',
    hasLocks: true,
  });
  readonly #workers = new Map<Member, Worker>();
  #lifetime: AbortController | undefined;
  #cluster = '';
  #initialCount = 0;
  #failover: { victim: Member; fault: Fault; startedAt: number } | undefined;
  #rejoinTimer: ReturnType<typeof setTimeout> | undefined;

  get leader(): Member | undefined {
    const { members } = this.view;
    const epoch = Math.max(...members.map((member) => member.epoch));
    return members.find((member) => member.isLeader && member.epoch === epoch);
  }

  /** Whether all members follow one leader. Faults are ignored until they do. */
  get isSettled(): boolean {
    return this.view.members.every(
      ({ status, epoch }) => status === 'running' && epoch === this.leader?.epoch,
    );
  }

  /** Starts a new cluster, which continues from the count on display. */
  start(): void {
    this.stop();
    this.view.problem = '';
    this.view.hasLocks = Boolean(navigator.locks);
    this.#initialCount = Math.max(...this.view.members.map(({ count }) => count));
    this.#lifetime = new AbortController();
    try {
      const missing = REQUIRED_FEATURES.filter((name) => !globalThis[name]);
      if (missing.length > 0) {
        this.#fail(`This browser lacks ${missing.join(' and ')}.`);
        return;
      }
      this.#cluster = temporaryCluster(this.#lifetime.signal);
      for (const member of this.view.members) this.#spawn(member);
    } catch (error) {
      this.#fail(String(error));
    }
  }

  stop(): void {
    clearTimeout(this.#rejoinTimer);
    for (const member of this.view.members) {
      this.#terminate(member);
      Object.assign(member, { status: 'joining', epoch: 0, isLeader: false });
    }
    this.#lifetime?.abort();
    this.#failover = undefined;
    this.view.news = '';
  }

  add(member: Member): void {
    if (member.status === 'running') this.#send(member, { type: 'add' });
  }

  inject(fault: Fault): void {
    const victim = this.leader;
    if (!victim || !this.isSettled) return;
    victim.status = fault;
    victim.isLeader = false;
    this.view.news = `${victim.name} ${fault}. Waiting for the others to notice…`;
    this.#failover = { victim, fault, startedAt: performance.now() };
    const durationMs = this.view.hasLocks ? HANG_MS : HANG_WITHOUT_LOCKS_MS;
    if (fault === 'crashed') this.#terminate(victim);
    else this.#send(victim, fault === 'closed' ? { type: 'leave' } : { type: 'hang', durationMs });
  }

  #spawn(member: Member): void {
    this.#terminate(member);
    const worker = new Worker(new URL('./member-worker.ts', import.meta.url), { type: 'module' });
    worker.onmessage = ({ data }) => this.#onReport(member, data);
    worker.onerror = ({ message }) => this.#fail(message || 'A worker could not be loaded.');
    this.#workers.set(member, worker);
    member.status = 'joining';
    this.#send(member, {
      type: 'join',
      cluster: this.#cluster,
      id: member.name,
      initialCount: this.#initialCount,
    });
  }

  #onReport(member: Member, report: Report): void {
    switch (report.type) {
      case 'failed':
        this.#fail(report.message);
        return;
      case 'left':
        this.#terminate(member);
        return;
      case 'resumed':
        member.status = 'running';
        return;
      case 'update':
        if (member.status === 'joining') member.status = 'running';
        if (member.status !== 'running') return;
        member.count = report.count;
        member.epoch = report.epoch;
        member.isLeader = report.isLeader;
        if (member === this.leader) this.#finishFailover(member);
    }
  }

  #finishFailover(leader: Member): void {
    if (!this.#failover) return;
    const { victim, fault, startedAt } = this.#failover;
    this.#failover = undefined;
    if (leader === victim) {
      this.view.news = `${victim.name} recovered before anyone took over. Each hang in a row doubles the timeout.`;
      return;
    }
    const elapsedMs = performance.now() - startedAt;
    this.view.failoverMs[fault] = elapsedMs;
    this.view.news = `${victim.name} ${fault}. ${leader.name} took over in ${formatDuration(elapsedMs)}.`;
    if (fault !== 'hung') this.#rejoinTimer = setTimeout(() => this.#spawn(victim), REJOIN_MS);
  }

  #send(member: Member, command: Command): void {
    this.#workers.get(member)?.postMessage(command);
  }

  #terminate(member: Member): void {
    const worker = this.#workers.get(member);
    if (!worker) return;
    worker.onmessage = worker.onerror = null;
    worker.terminate();
    this.#workers.delete(member);
  }

  #fail(problem: string): void {
    this.stop();
    this.view.problem = problem;
  }
}

export function formatDuration(ms: number): string {
  return ms < 999 ? `${Math.ceil(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
}
