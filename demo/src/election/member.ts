import { type DoyenNode, highestId, join, oldestNode, quorum, type Term } from '@doyen/core';
import { FencedError } from '@doyen/core/fence';
import { memoryStore } from '@doyen/core/store';
import { type FaultyTransport, faults } from '@doyen/core/testing';
import { webrtc } from '@doyen/webrtc';
import { socketUrl } from '../address.ts';
import { runJob } from './job.ts';
import type { Entry, Log } from './log.ts';
import type { Timeline } from './timeline.ts';

/** The members' ids, from the lowest to the highest. */
export const NAMES = ['Ada', 'Bob', 'Cat', 'Dan', 'Eve'];

export type Election = 'oldest' | 'highest' | 'quorum';

/** What the members of one cluster have in common. */
export interface Surroundings {
  readonly name: string;
  readonly election: Election;
  readonly log: Log;
  readonly timeline: Timeline;
  /** Aborts when the visitor starts another cluster. */
  readonly signal: AbortSignal;
  onProblem(problem: unknown): void;
  /** Called when a quorum's member has been without a leader for longer than an election takes. */
  onNoLeader(): void;
}

/** One member, across its restarts, with the faults that the page imitates. */
export class Member {
  readonly name: string;
  /** `null` while it is crashed or starting. */
  node: DoyenNode | null = null;
  status: 'running' | 'crashed' | 'paused' = 'running';
  /** Whether its current node has called `lead()`. */
  hasJob = false;
  readonly #cluster: Surroundings;
  /** A voter needs its old store after a restart, or it would have forgotten its votes. */
  readonly #store = memoryStore();
  #transport: FaultyTransport | undefined;
  #leaving: Promise<void> | undefined;
  /** The term of the latest write. */
  #term: Term | undefined;
  #isPauseDue = false;
  #releaseWrite: (() => void) | undefined;

  constructor(name: string, cluster: Surroundings) {
    this.name = name;
    this.#cluster = cluster;
  }

  async join({ candidate = true } = {}): Promise<DoyenNode> {
    const { name, signal, timeline } = this.#cluster;
    this.status = 'running';
    timeline.end(this.name);
    await this.#leaving;

    // Members in one tab need no STUN server to find each other.
    const signaling = socketUrl(new URL(location.href), 'v1');
    const transport = faults(webrtc({ signaling, secret: 'none', iceServers: [] }));
    const node = await join({
      cluster: name,
      id: this.name,
      transport,
      signal,
      candidate,
      ...this.#options,
    });
    this.#transport = transport;
    this.node = node;

    node.addEventListener('fault', (fault) => {
      if (fault.cause instanceof FencedError) this.#cluster.log.noteRejection(this.#entry);
      else if (fault.code === 'no-leader') this.#cluster.onNoLeader();
      else if (CONNECTION_FAULTS.includes(fault.code)) this.#cluster.onProblem(fault);
    });
    return node;
  }

  startJob(): void {
    if (!this.node || this.hasJob) return;
    this.hasJob = true;
    const running = runJob(this.node, this.#cluster.log, (term) => this.#prepare(term));
    running.catch((error) => this.#cluster.onProblem(error));
    this.node.leadership.setCandidacy(true);
  }

  /** Goes silent before leaving, so that the job stops but nobody hears a goodbye. */
  crash(): void {
    this.#transport?.crash();
    this.#enter('crashed');
    this.#leaving = this.node?.leave();
    this.node = null;
    this.hasJob = false;
  }

  pauseBeforeNextWrite(): void {
    this.#isPauseDue = true;
  }

  /** Lets the held write go ahead, before any news of a successor can arrive. */
  resume(): void {
    this.#isPauseDue = false;
    if (this.status !== 'paused') return;

    this.status = 'running';
    this.#cluster.timeline.end(this.name);
    this.#trackJob();
    this.#releaseWrite?.();
    this.cutOffFrom([]);
  }

  /** Drops all messages to and from these members, and restores the other links. */
  cutOffFrom(names: readonly string[]): void {
    for (const name of NAMES) {
      if (names.includes(name)) this.#transport?.cut(name);
      else this.#transport?.join(name);
    }
  }

  async #prepare(term: Term): Promise<Entry> {
    if (term !== this.#term) {
      this.#term = term;
      this.#trackJob();
    }

    // A real pause would stop the whole tab. To the others, silence looks the same.
    if (this.#isPauseDue) {
      this.cutOffFrom(NAMES);
      this.#enter('paused');
      await new Promise<void>((resolve) => {
        this.#releaseWrite = resolve;
      });
    }
    return this.#entry;
  }

  /** Shows the job in this member's lane until its term ends. */
  #trackJob(): void {
    const signal = this.#term?.signal;
    if (!signal || signal.aborted) return;

    const span = this.#cluster.timeline.begin({ ...this.#entry, kind: 'job' });
    signal.addEventListener('abort', () => {
      span.to = Math.min(span.to, performance.now());
    });
  }

  #enter(status: 'crashed' | 'paused'): void {
    this.status = status;
    this.#cluster.timeline.begin({ ...this.#entry, kind: status });
  }

  get #entry(): Entry {
    return { member: this.name, epoch: this.#term?.epoch ?? 0 };
  }

  get #options() {
    const { election } = this.#cluster;
    if (election === 'quorum') return { election: quorum({ voters: NAMES }), store: this.#store };
    return { election: election === 'oldest' ? oldestNode() : highestId() };
  }
}

const CONNECTION_FAULTS = ['signaling-unreachable', 'peer-unreachable'];
