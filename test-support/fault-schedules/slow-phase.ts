import {
  type Simulation,
  SimulationError,
} from '../../packages/core/src/testing/simulator/simulate.ts';
import { leaderOf, others } from '../simulated-cluster.ts';
import { block, type JobLog, keepBlocking } from '../slow-members.ts';
import { perform } from './script.ts';

/** The options of a cluster that uses `quorum()`. */
interface Voting {
  readonly preVote: boolean;
}

/**
 * The part of a script in which members stay slow while their leader ends. Other faults are judged
 * after they have ended, which cannot reveal a cluster that waits for a slow member forever.
 *
 * - `slow KIND COUNT from=N …` slows down COUNT followers, starting with the Nth. KIND is `stalls`
 *   (`blockMs=2500 breakMs=1000`), `store` (`ms=800`), `lag` (`ms=300`) or `loss` (`rate=0.1`).
 * - `outlast HOW` ends the leader, judges the job, and then ends the slowness. HOW is `crash`,
 *   `kill`, `refuse`, `leave` or `pause`. With `together=2`, all members first stall twice together.
 */
export class SlowPhase {
  readonly #sim: Simulation;
  readonly #jobs: JobLog;
  readonly #voting: Voting | null;
  /** The length of each blocking member's blocks, by id. */
  readonly #blocksMs = new Map<string, number>();
  /** The members that are slow in any way. */
  readonly #slowIds = new Set<string>();
  #hasSlowCounter = false;
  /** Each ends one kind of slowness. */
  readonly #cures: (() => void)[] = [];

  constructor(sim: Simulation, jobs: JobLog, voting: Voting | null) {
    this.#sim = sim;
    this.#jobs = jobs;
    this.#voting = voting;
  }

  /** @throws TypeError if the kind is unknown. */
  slow([kind, count]: readonly string[], values: ReadonlyMap<string, string>): void {
    const sim = this.#sim;
    const read = (name: string) => Number(values.get(name) ?? 0);
    const followers = others(sim, leaderOf(sim) ?? '');
    const from = read('from') % followers.length;
    const ids = [...followers.slice(from), ...followers.slice(0, from)].slice(0, Number(count));

    if (kind === 'stalls') {
      // Nobody leads while every remaining candidate keeps blocking, so one follower is spared.
      const steady = followers.filter((id) => !this.#blocksMs.has(id));
      const busy = ids.filter((id) => steady.includes(id)).slice(0, steady.length - 1);
      for (const id of busy) this.#blocksMs.set(id, read('blockMs'));
      for (const id of busy) this.#slowIds.add(id);
      this.#cures.push(
        keepBlocking(sim, busy, { blockMs: read('blockMs'), breakMs: read('breakMs') }),
      );
    } else if (kind === 'store') {
      for (const id of ids) this.#slowStore(id, read('ms'));
    } else if (kind === 'lag' || kind === 'loss') {
      for (const id of ids) {
        this.#slowIds.add(id);
        sim.net.impair(id, { lagMs: read('ms'), lossRate: read('rate') });
        this.#cures.push(() => sim.net.impair(id));
      }
    } else {
      throw new TypeError(`slowness must be stalls, store, lag or loss, got ${kind}`);
    }
  }

  /** @throws SimulationError unless the job resumes and then stays put. */
  async outlast(how: string, togetherCount: number): Promise<void> {
    const sim = this.#sim;
    const [leader] = this.#jobs.runners(sim);

    if (leader !== undefined && this.#canSpare(leader)) {
      this.#jobs.forget();
      await this.#end(leader, how);
      await this.#stallTogether(leader, togetherCount);
      await this.#judge(leader, togetherCount > 0);
    }

    for (const cure of this.#cures.splice(0)) cure();
    this.#blocksMs.clear();
    this.#slowIds.clear();
    this.#hasSlowCounter = false;
  }

  #slowStore(id: string, ms: number): void {
    const sim = this.#sim;
    if (sim.isOfTabs) {
      this.#hasSlowCounter = true;
      sim.browser.failCounter('slow');
      this.#cures.push(() => sim.browser.failCounter(null));
      return;
    }
    this.#slowIds.add(id);
    sim.store(id).delay(ms);
    this.#cures.push(() => sim.store(id).delay(0));
  }

  /** Whether the members that are left without this one can elect a leader. */
  #canSpare(leader: string): boolean {
    const rest = this.#electors(leader);
    return rest.length >= this.#neededCount(leader) && rest.some((id) => !this.#blocksMs.has(id));
  }

  async #end(leader: string, how: string): Promise<void> {
    const hint = HINTS.get(how);
    const verb = hint ? 'crash' : how;
    // A member that is in a block cannot be told to leave, but it can be killed.
    await perform(this.#sim, `${this.#blocksMs.has(leader) ? 'crash' : verb} ${leader}`);
    if (hint) this.#sim.hint(leader, hint);
  }

  /** Pauses the steady members together, as when their virtual machine is migrated. */
  async #stallTogether(leader: string, count: number): Promise<void> {
    if (count === 0) return;
    const ids = others(this.#sim, leader, ...this.#blocksMs.keys());
    await block(this.#sim, ids, { blockMs: 2200, breakMs: 5 }, count);
  }

  async #judge(leader: string, haveAllStalled: boolean): Promise<void> {
    const sim = this.#sim;
    const jobs = this.#jobs;
    const runners = () => jobs.runners(sim).filter((id) => id !== leader);
    const hasResumed = () => runners().length > 0;
    const withinMs = this.#resumeMs(leader);
    await sim.runUntil(hasResumed, { withinMs });
    if (!this.#canStaySteady(leader)) return;

    // The job can still move to a slow member that outranks its holder, or restart when a slow
    // quorum removes a voter. Each member that blocks can also win it, and lose it again. Those
    // that have stalled together can return one by one, and each preempt the last (E8d).
    const returnCount = haveAllStalled ? this.#electors(leader).length - 2 : 0;
    const maxStarts = 2 + 2 * this.#blocksMs.size + Math.max(0, returnCount);
    for (let startCount = 0; startCount < jobs.starts.length;) {
      startCount = jobs.starts.length;
      if (startCount > maxStarts) this.#fail(`the job keeps moving: ${jobs.starts}`);
      await sim.run(STEADY_MS);
      await sim.runUntil(hasResumed, { withinMs });
    }

    if (runners().length !== 1) this.#fail(`${runners().length} members run the job`);
    if (jobs.overlaps.length > 0) this.#fail(`${jobs.overlaps}`);
  }

  #resumeMs(leader: string): number {
    const prompt = this.#electors(leader).filter((id) => !this.#slowIds.has(id));
    const needsSlowVoter = prompt.length < this.#neededCount(leader);
    if (needsSlowVoter && this.#voting?.preVote === false) return WITHOUT_PRE_VOTE_MS;

    // Each tab that tries to replace a hung leader adds writes to the browser's one slow disk.
    return RESUME_MS + (this.#hasSlowCounter ? TAKEOVER_WRITES_MS * this.#sim.running.length : 0);
  }

  /** A lease lapses whenever a voter that the majority needs blocks for too long. */
  #canStaySteady(leader: string): boolean {
    const isPrompt = (id: string) => (this.#blocksMs.get(id) ?? 0) <= MAX_VOTER_BLOCK_MS;
    const prompt = this.#electors(leader).filter(isPrompt);
    return !this.#voting || prompt.length >= this.#neededCount(leader);
  }

  #electors(leader: string): string[] {
    const rest = others(this.#sim, leader);
    return this.#voting ? this.#voters(leader).filter((id) => rest.includes(id)) : rest;
  }

  #neededCount(leader: string): number {
    return this.#voting ? Math.floor(this.#voters(leader).length / 2) + 1 : 1;
  }

  #voters(leader: string): string[] {
    return this.#sim.node(leader).voters.config?.voters.map(({ id }) => id) ?? [];
  }

  #fail(what: string): never {
    throw new SimulationError(`J4: while members are slow, ${what}\n${this.#sim.where()}`);
  }
}

/** What the others are told after these kinds of crash. */
const HINTS = new Map([
  ['kill', 'away'],
  ['refuse', 'refused'],
] as const) as ReadonlyMap<string, 'away' | 'refused'>;

/** The suspicion window that a slow witness can cost, with time to elect and a block to spare. */
const RESUME_MS = 35_000;
/** The documented time for an election among slow voters that can keep splitting the vote (J4). */
const WITHOUT_PRE_VOTE_MS = 60_000;
const TAKEOVER_WRITES_MS = 10_000;
/** Outlasts the old leader's eviction, and its removal from the voters. */
const STEADY_MS = 35_000;
/** The known limit of 1.9 s, less the round trips of the network. */
const MAX_VOTER_BLOCK_MS = 1500;
