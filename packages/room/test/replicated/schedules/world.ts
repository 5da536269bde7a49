import { highestId, oldestNode, quorum } from '@doyen/core';
import { SERVER_ID } from '@doyen/core/internal';
import { type SimNode, type Simulation, simulate } from '@doyen/core/testing';
import { linkSiblingsLocally } from '../../../../../test-support/simulated-links.ts';
import type { MemoryJournals } from '../../../../core/src/store/memory-journal.ts';
import { between, seededRandom } from '../../../../core/src/testing/simulator/sim-random.ts';
import type { Message } from '../../../src/replicated/protocol/messages.ts';
import { instancePrefixOf } from '../../../src/replicated/protocol/users.ts';
import { removeSignaling, requireLogins } from '../logins.ts';
import type { Mode } from '../room.ts';
import { Application } from './application.ts';
import type { Build } from './build.ts';
import { History } from './history.ts';

/** A kind of cluster, and the faults that it suffers. */
export interface Profile {
  readonly mode: Mode;
  readonly size: readonly [min: number, max: number];
  /** The device of each node, in a random rotation. By default, each node has its own. */
  readonly devices?: readonly string[];
  readonly traits?: readonly Trait[];
  play(world: World): Promise<void>;
}

export type Trait =
  /** Any member's calls may be replayed and rejected, as long as it is told. */
  | 'forking'
  /** One more node is the room's server. It makes no calls, and only its disk can fail. */
  | 'server'
  /** The server names each device's user, and pages have no signaling. */
  | 'named'
  /** The log has small chunks, so a newcomer has several to fetch. */
  | 'chunked'
  /** A merge can come before a newcomer has its log. Calls may be lost, but not silently. */
  | 'lossy'
  /** The log holds only a few calls. */
  | 'short-log'
  /** Nodes are told at random who leads and who votes. */
  | 'lying'
  /** Single message types are dropped or delayed. */
  | 'selective'
  /** Only the schedule makes calls. */
  | 'idle'
  /** Nodes open the state late, or never. */
  | 'lazy'
  /** Nodes start with different versions of the application. */
  | 'versions'
  /** Bandwidth is limited, and some inputs and the state are large. */
  | 'slow'
  /** Some calls overwrite one shared field, so they can conflict. */
  | 'renaming'
  /** Pages sometimes make more calls at once than a preview runs again after every step. */
  | 'bursts'
  /** Calls are aborted or time out early. */
  | 'impatient';

/** Replaces the random choices of a lying election. */
export interface Script {
  readonly leader: string | null;
  readonly voters?: readonly string[];
  isLost(from: string, to: string | null, type: Message['type']): boolean;
}

/** One schedule's cluster, in which every node runs an {@link Application}. */
export class World {
  readonly build: Build;
  readonly profile: Profile;
  readonly sim: Simulation;
  /** Whether callers are retired early, which can cost them an outcome, and then forgotten too. */
  readonly hasFewRecords: boolean;
  readonly forgetsCallers: boolean;
  readonly history = new History();
  /** One for every node instance that has ever started. */
  readonly applications: Application[] = [];
  readonly disks = new Map<string, MemoryJournals>();
  /** The instances that are waiting for an unusually slow disk operation. */
  readonly slowPages = new Set<string>();
  /** Calls and replication messages, if they are being recorded. */
  readonly trace: string[] | null;
  /** Applications keep making calls until the last phase. */
  phase: 'starting' | 'faulty' | 'healing' | 'quiet' = 'starting';
  script: Script | null = null;
  /** The last node that a lying election has told to lead. */
  pretender: string | null = null;
  /** While this is set, applications make no calls of their own. */
  isLull = false;
  areDisksFailing = false;
  hasWiped = false;
  executionCount = 0;
  burstCount = 0;
  readonly #random: () => number;
  /** How far each device's wall clock is ahead. */
  readonly #wallClocks = new Map<string, number>();
  /** The device of each node, which in a room with named users is also its user. */
  readonly #devices = new Map<string, string>();
  #removeLinks: (() => void) | undefined;
  #eventCount = 0;

  constructor(build: Build, profile: Profile, seed: number, isTraced: boolean) {
    this.build = build;
    this.profile = profile;
    this.hasFewRecords = seed % 2 === 0;
    this.forgetsCallers = seed % 4 === 2;
    this.trace = isTraced ? [] : null;
    this.#random = seededRandom(seed, 2 ** 30);
    this.history.mayTruncate = this.has('lossy') || this.forgetsCallers;
    const size = this.between(...profile.size);
    const voters = ['n1', 'n2', 'n3', ...(size === 5 && this.chance(0.5) ? ['n4', 'n5'] : [])];
    // Under `highestId()`, every newcomer leads immediately, without any state.
    const strategy = this.pick([highestId, oldestNode]);
    const election = profile.mode === 'quorum' ? () => quorum({ voters }) : () => strategy();
    this.sim = simulate({
      seed,
      nodes: 0,
      ...(profile.mode === 'tabs' ? { engine: 'tabs' } : { election }),
      started: (node) => {
        if (this.has('named') && node.id === SERVER_ID) requireLogins(node, this.#deviceOf);
        if (this.has('named')) linkSiblingsLocally(node, this.#deviceOf);
        this.applications.push(new Application(this, node));
      },
    });
    if (this.has('named')) this.#removeLinks = removeSignaling(this.sim, this.#deviceOf);
    while (this.sim.ids.length < size) this.addNode();
    if (this.has('server')) this.sim.add(SERVER_ID);
  }

  /** @param sibling - A node in whose browser the new one is another tab. */
  addNode(sibling?: string): string {
    const { sim, profile } = this;
    const id = `n${sim.ids.length + 1}`;
    if (profile.mode === 'tabs') return sim.add(id).id;
    const listed = profile.devices?.[(sim.ids.length + sim.seed) % profile.devices.length];
    const device =
      sibling && sibling !== SERVER_ID ? this.on(sibling).observer.device : (listed ?? id);
    const jumpMs = this.#wallClocks.get(device) ?? this.between(0, 60_000);
    this.#wallClocks.set(device, jumpMs);
    this.#devices.set(id, device);
    const prefix = this.has('named') && { instancePrefix: instancePrefixOf(device) };
    sim.add(id, { device, clock: { jumpMs }, ...prefix });
    this.#removeLinks?.();
    return id;
  }

  /** Advances time by a random duration in the range. */
  async run(minMs: number, maxMs = minMs): Promise<void> {
    await this.runUntil(() => false, this.between(minMs, maxMs));
  }

  /** Records a violation unless the condition is met within a minute. */
  async eventually(kind: string, detail: string, isMet: () => boolean): Promise<void> {
    await this.runUntil(isMet, 60_000);
    this.history.check(isMet(), kind, detail);
  }

  /**
   * Records a violation unless the room comes to rest, so that pages send only keepalives (M26).
   */
  async expectRest(): Promise<void> {
    const { sim, history } = this;
    const pages = sim.running.filter((id) => id !== SERVER_ID);
    // Only the server's count is exact, because a tab keeps pinging a sibling that has crashed.
    const count = () => sim.stats(SERVER_ID).messagesReceived;
    for (let attempt = 0; attempt < 15; attempt++) {
      const before = count();
      await this.run(10_000);
      if (count() - before > pages.length) continue;
      history.counts.rests += 1;
      return;
    }
    history.check(false, 'restless', 'the room did not come to rest');
  }

  /** Runs a callback on a node's own clock, unless that instance has stopped by then. */
  later(node: SimNode, ms: number, callback: () => void): void {
    node.engine.platform.timer(callback, ms);
  }

  chance(probability: number): boolean {
    return this.#random() < probability;
  }

  between(min: number, max: number): number {
    return between(this.#random, [min, max]);
  }

  pick<const List extends readonly unknown[]>(list: List): List[number] {
    return list[this.between(0, list.length - 1)];
  }

  has(trait: Trait): boolean {
    return this.profile.traits?.includes(trait) ?? false;
  }

  on(id: string): Application {
    return this.applications.findLast(({ node }) => node.id === id) as Application;
  }

  get running(): Application[] {
    return this.sim.running.map((id) => this.on(id));
  }

  get leader(): string | undefined {
    return this.sim.awake.find((id) => this.sim.node(id).leadership.isSelf);
  }

  /** Advances time by at most `ms`. @throws at the first violation, which ends the schedule. */
  async runUntil(isMet: () => boolean, ms: number, intervalMs = 100): Promise<void> {
    const { sim, history } = this;
    const deadline = sim.now + ms;
    let checkAt = sim.now;
    void sim.sleep(ms);
    const isOver = () => {
      history.check(++this.#eventCount < LIVELOCK_EVENTS, 'livelock', 'too many events');
      if (history.violations.length > 0) throw new Error('The history is invalid.');
      if (sim.now < checkAt) return sim.now >= deadline;
      checkAt = sim.now + intervalMs;
      return sim.now >= deadline || isMet();
    };
    await sim.runUntil(isOver, { withinMs: ms + 1 });
  }

  readonly #deviceOf = (id: string): string => this.#devices.get(id) as string;
}

const LIVELOCK_EVENTS = 500_000;
