import { quorum } from '../../packages/core/src/engines/mesh/quorum.ts';
import type { Term } from '../../packages/core/src/node/term.ts';
import type {
  SimNode,
  SimNodeOptions,
} from '../../packages/core/src/testing/simulator/sim-node.ts';
import type { SimulateOptions } from '../../packages/core/src/testing/simulator/simulate.ts';
import {
  type Simulation,
  SimulationError,
  simulate,
} from '../../packages/core/src/testing/simulator/simulate.ts';
import { isLed, leaderOf } from '../simulated-cluster.ts';
import { JobLog } from '../slow-members.ts';
import { Lineage } from './lineage.ts';
import { Progress } from './progress.ts';
import { agrees, parse, perform, strategyOf } from './script.ts';
import { SlowPhase } from './slow-phase.ts';

/**
 * Drives a simulated cluster from a script. The first line is `start`, followed by:
 *
 * - Nodes: `n1`, `n1@200` (with a `startedAt`), or `n1~-60000` (with wall-clock skew).
 * - `seed=1`, `latency=5-30`, `strategy=highest-id` and `jitter=on`.
 * - `quorum=n1,n2,n3` (the initial voters), optionally with `preVote=off` and `evidence=on`.
 * - `engine=tabs`, optionally with `browser=webkit`.
 * - `fence=on`, which makes each leader write to a fenced resource.
 * - `store=on`, which makes the nodes of a rank-based election store their epochs.
 *
 * `write n1` writes with the node's latest token, even if that term has ended. `settle` clears all
 * faults and fails unless the nodes converge in time (`within=5000`). `failover crash` crashes a
 * minority of the voters, and fails unless the rest elect a leader. `muster` restarts every stopped
 * node, and makes all of them candidates. See `SlowPhase` and `perform` for the others.
 */
export class ScriptRunner {
  readonly sim: Simulation;
  readonly #lineage: Lineage;
  /** The source of evidence, if the voters have any. */
  readonly #progress: Progress | undefined;
  /** The initial voters. Empty without a quorum. */
  readonly #initialVoters: readonly string[];
  /** Ids that the script has asked to remove from the voters. */
  readonly #removedVoters = new Set<string>();
  /** Instances that have withdrawn their candidacy. */
  readonly #nonCandidates = new Set<string>();
  /** The latest term of each node that works on a fence. */
  readonly #terms = new Map<string, Term>();
  readonly #jobs = new JobLog();
  readonly #slowPhase: SlowPhase;
  /** Whether a store was wiped before any running node could vote. */
  #wasWipedEarly = false;

  /** @throws TypeError if the line is not a `start` command. */
  constructor(line: string, options: Pick<SimulateOptions, 'trace' | 'replay'> = {}) {
    const { verb, words, values } = parse(line);
    if (verb !== 'start') throw new TypeError(`a script must begin with start, got ${line}`);
    const [low = 10, high = 10] = (values.get('latency') ?? '10-10').split('-').map(Number);
    const rank = strategyOf(values.get('strategy') ?? 'oldest-node');
    this.#initialVoters = values.get('quorum')?.split(',') ?? [];
    const voters = this.#initialVoters;
    const preVote = values.get('preVote') !== 'off';
    const seed = Number(values.get('seed') ?? 1);
    this.#progress = values.get('evidence') === 'on' ? new Progress(seed) : undefined;

    // The simulator creates an election just before its node, so `started` fills in the owner.
    let latestOwner = { id: '' };
    const byVote = () => {
      const owner = { id: '' };
      latestOwner = owner;
      const progress = this.#progress;
      const evidence = progress && (() => progress.positionOf(owner.id));
      return quorum({ voters, rankBy: rank(), preVote, ...(evidence && { evidence }) });
    };

    const election = voters.length > 0 ? byVote : rank;
    const isOfTabs = values.get('engine') === 'tabs';
    this.#lineage = new Lineage(rank());
    this.sim = simulate({
      ...options,
      seed,
      nodes: words.map(startOf),
      latencyMs: [low, high],
      jitter: values.get('jitter') === 'on',
      ...(isOfTabs ? { engine: 'tabs', browser: browserOf(values) } : { election }),
      ...(values.get('store') === 'on' && { store: true }),
      started: (node, sim) => {
        latestOwner.id = node.id;
        if (voters.length === 0 && !isOfTabs) this.#lineage.follow(node);
        if (values.get('fence') === 'on') startFencedWork(node, sim, this.#terms, this.#jobs);
      },
    });
    this.#slowPhase = new SlowPhase(this.sim, this.#jobs, voters.length > 0 ? { preVote } : null);
  }

  async execute(line: string): Promise<void> {
    const { verb, words, values } = parse(line);
    const [how = 'crash'] = words;
    if (verb === 'settle') return this.#settle(Number(values.get('within') ?? AGREEMENT_MS));
    if (verb === 'failover') return this.#failOver(how);
    if (verb === 'muster') return this.#muster();
    if (verb === 'slow') return this.#slowPhase.slow(words, values);
    if (verb === 'outlast')
      return this.#slowPhase.outlast(how, Number(values.get('together') ?? 0));

    if (verb === 'run') this.#commit();
    await this.#perform(line);
    this.#fail(this.#lineage.violation);
  }

  async #perform(line: string): Promise<void> {
    const [verb, id = '', on, voter = ''] = line.trim().split(/\s+/);
    if (verb === 'voters' && on === 'remove') this.#removedVoters.add(voter);
    if (verb === 'restart' && on === 'amnesia') this.#wasWipedEarly ||= isBootstrapping(this.sim);
    const isDone = verb === 'candidacy' && this.sim.awake.includes(id);
    if (verb === 'write') this.#write(id);
    else await perform(this.sim, line);
    if (!isDone) return;
    const { instance } = this.sim.node(id);
    if (on === 'on') this.#nonCandidates.delete(instance);
    else this.#nonCandidates.add(instance);
  }

  #commit(): void {
    const leader = this.#progress && leaderOf(this.sim, this.sim.awake);
    if (leader) this.#progress?.commit(this.sim.node(leader));
  }

  /**
   * Applies a command to the largest minority of the voters, starting with the leader. The others
   * must elect a leader while those are still down, on the network as it is (Q3c, Q5).
   */
  async #failOver(verb: string): Promise<void> {
    const { sim } = this;
    await sim.runUntil(() => isLed(sim), { withinMs: AGREEMENT_MS });
    this.#commit();

    const leader = leaderOf(sim) as string;
    const voters = sim.node(leader).voters.config?.voters.map(({ id }) => id) ?? [];
    const survivors = [...new Set([leader, ...voters])].filter((id) => sim.running.includes(id));
    while (survivors.length - 1 > voters.length / 2) {
      await this.execute(`${verb} ${survivors.shift()}`);
    }

    await this.#ensureCandidate(survivors);
    await sim.runUntil(() => isLed(sim, survivors), { withinMs: AGREEMENT_MS });
  }

  async #muster(): Promise<void> {
    const { sim } = this;
    for (const id of sim.ids) {
      await this.execute(sim.running.includes(id) ? `candidacy ${id} on` : `restart ${id}`);
    }
    await this.#settle(AGREEMENT_MS);
  }

  /** Writes to the fence like an application that does not check whether its term is valid. */
  #write(id: string): void {
    const term = this.#terms.get(id);
    if (term) this.sim.fence('work').admit(term.token);
  }

  /**
   * Clears all faults, then requires the nodes to agree on the leader and members over direct
   * links. Once former leaders are eligible again, the leader must be correct and stable (E10).
   */
  async #settle(withinMs: number): Promise<void> {
    const { sim } = this;
    await this.execute('calm');
    await sim.run(LEAVE_MS);
    await this.#reviveVoters();
    await this.#restartStuckBootstrap(withinMs);
    await this.#ensureCandidate();
    const isAgreed = () => agrees(sim) && isFullyConnected(sim);
    await sim.runUntil(isAgreed, { withinMs });
    // Until the others have caught up, a non-candidate may lead, and no voter can be added back.
    this.#progress?.catchUp(sim.ids);
    await sim.run(INELIGIBLE_MS);
    // No fault may cost the cluster a voter (Q12b).
    const voters = this.#initialVoters.filter((id) => !this.#removedVoters.has(id));
    const isVoter = (id: string) => sim.node(id).voters.role === 'voter';
    await sim.runUntil(() => voters.every(isVoter), { withinMs });
    // Messages queued during a pause may have mentioned a node that has since stopped.
    await sim.runUntil(isAgreed, { withinMs });
    this.#fail(this.#lineage.violation ?? this.#violation());
    const counts = changeCounts(sim);
    await sim.run(CALM_MS);
    const isCalm = () => counts === changeCounts(sim);
    await sim.runUntil(() => isCalm() && agrees(sim), { withinMs: 0 });
  }

  /**
   * Bootstrap never completes if a voter loses its store halfway through it (Q0d). The cluster must
   * then name the cause (Q15), and work once it has been started again as that fault advises.
   */
  async #restartStuckBootstrap(withinMs: number): Promise<void> {
    const { sim } = this;
    if (!this.#wasWipedEarly || !isBootstrapping(sim)) return;
    await sim.run(withinMs);
    if (!isBootstrapping(sim)) return;

    if (!WIPED.test(sim.trace())) this.#fail('Q15: no fault names the empty store');
    for (const id of sim.running) await this.execute(`restart ${id} amnesia`);
  }

  #fail(violation: string | null): void {
    if (violation !== null) throw new SimulationError(`${violation}\n${this.sim.where()}`);
  }

  /** Restarts stopped voters with their stores intact, so that a majority is available. */
  async #reviveVoters(): Promise<void> {
    const { sim } = this;
    if (this.#initialVoters.length === 0) return;
    const named = sim.running.flatMap((id) => sim.node(id).voters.config?.voters ?? []);
    const voters = new Set([...this.#initialVoters, ...named.map(({ id }) => id)]);
    for (const id of voters) {
      await this.execute(`store ${id} ok`);
      if (!sim.running.includes(id)) await this.execute(`restart ${id}`);
    }
    await sim.run(LEAVE_MS);
  }

  /** Makes one of `ids` a candidate when none is. */
  async #ensureCandidate(ids = this.sim.running): Promise<void> {
    const running = ids.map((id) => this.sim.node(id));
    const nodes = this.#initialVoters.length === 0 ? running : currentVoters(running);
    if (nodes.some(({ instance }) => !this.#nonCandidates.has(instance))) return;
    // Voters are observers until they have retried a failed store, so there may be none to choose
    // from yet.
    for (const { id } of nodes.length > 0 ? nodes.slice(0, 1) : running)
      await this.execute(`candidacy ${id} on`);
  }

  /** E1, E7, E13: describes the violation if there is no leader, or the wrong one. */
  #violation(): string | null {
    const [first] = this.sim.running.map((id) => this.sim.node(id));
    if (first === undefined) return null;
    const { members, leadership } = first;
    const leader = members.find(({ instance }) => instance === leadership.current?.instance);
    if (leader === undefined) return 'E1: nobody leads';
    const able = members.filter(({ instance }) => !this.#nonCandidates.has(instance));
    if (!able.includes(leader)) return `E13: ${leader.id} leads, but is not a candidate`;
    // Quorum and tab elections keep a leader until it fails, regardless of rank.
    if (this.#initialVoters.length > 0 || this.sim.isOfTabs) return null;
    const { epoch } = leadership;
    const better = able.find((one) => !this.#lineage.mayHold(epoch, leader.instance, one));
    return better
      ? `E7: ${leader.id} leads in epoch ${epoch}, but ${better.id} ranks above it`
      : null;
  }
}

/** Leaves out a voter that was removed while it was down, and has yet to learn that. */
function currentVoters(nodes: readonly SimNode[]): SimNode[] {
  const configs = nodes.flatMap(({ voters }) => voters.config ?? []);
  const isListed = (id: string) =>
    configs.every(({ voters }) => voters.some((voter) => voter.id === id));
  return nodes.filter(({ id, voters }) => voters.role === 'voter' && isListed(id));
}

/** Whether no running node has become a voter or seen a leader. */
function isBootstrapping(sim: Simulation): boolean {
  const nodes = sim.running.map((id) => sim.node(id));
  return nodes.every(({ voters, leadership }) => voters.role !== 'voter' && leadership.epoch === 0);
}

function browserOf(values: ReadonlyMap<string, string>): 'chromium' | 'webkit' {
  return values.get('browser') === 'webkit' ? 'webkit' : 'chromium';
}

/** Makes a node write to a fenced resource five times per second while its term is valid. */
function startFencedWork(
  node: SimNode,
  sim: Simulation,
  terms: Map<string, Term>,
  jobs: JobLog,
): void {
  let latest: Term | null = null;
  node.leadership.addEventListener('change', (change) => {
    if (latest === null) return;
    const { epoch, signal } = latest;
    sim.observe({ type: 'term', node, epoch, isAborted: signal.aborted, change });
  });
  const work = async (term: Term) => {
    latest = term;
    terms.set(node.id, term);
    const { signal, token } = term;
    jobs.record(node, sim, signal);
    while (!signal.aborted) {
      if (term.isValid()) sim.fence('work').admit(token);
      await sim.sleep(WORK_MS, { signal, node: node.id });
    }
  };
  // The work stops with the node, and the reason does not matter here.
  void node.leadership.lead(work).catch(() => undefined);
}

/** Whether all nodes have identical rosters, with every member alive and directly linked. */
function isFullyConnected(sim: Simulation): boolean {
  const rosters = sim.running.map((id) => {
    const { members } = sim.node(id);
    const isNear = members.every(({ status, link }) => status === 'alive' && link !== 'relayed');
    return isNear && JSON.stringify(members.map((member) => ({ ...member, link: '' })));
  });
  return rosters.every((roster) => roster !== false && roster === rosters[0]);
}

function changeCounts(sim: Simulation): string {
  const counts = sim.running.map((id) => {
    return sim.node(id).events.filter(({ type }) => type === 'change').length;
  });
  return counts.join();
}

function startOf(word: string): { readonly id: string } & SimNodeOptions {
  const [, id = '', mark, value] = /^([^@~]+)(?:([@~])(-?\d+))?$/.exec(word) ?? [];
  if (id === '') throw new TypeError(`invalid node in the start command: ${word}`);
  if (mark === undefined) return { id };
  return mark === '@' ? { id, startedAt: Number(value) } : { id, clock: { jumpMs: Number(value) } };
}

const WIPED = /a new cluster needs .* Restarted with an empty store/;
/** Long enough for a pending `leave()` to finish. */
const LEAVE_MS = 1_500;
/** The 20 s suspicion window, plus time to reconnect. */
export const AGREEMENT_MS = 30_000;
/** A former leader is ineligible for up to 20 s (E8), on a clock that may run 10% slow. */
const INELIGIBLE_MS = 23_000;
/** Longer than any message can stay in flight. */
const CALM_MS = 10_000;
const WORK_MS = 200;
