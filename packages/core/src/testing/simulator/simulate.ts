import { BOOLEAN, checkOptions, checkValue, DURATION, FUNCTION } from '../../base/validation.ts';
import { DEFAULTS } from '../../engines/mesh/options.ts';
import { DEFAULT_HANG_TIMEOUT_MS } from '../../engines/tabs/options.ts';
import type { Hint } from '../../transport/transport.ts';
import { checkNumber } from './check-range.ts';
import { allCheckers, type Checker, type Observation } from './invariants.ts';
import { Scheduler } from './scheduler.ts';
import { Settling } from './settling.ts';
import type { SimBrowser } from './sim-browser.ts';
import { SimClock, type SimClockFault } from './sim-clock.ts';
import type { SimEnvironmentWatcher } from './sim-environment.ts';
import { SimFence } from './sim-fence.ts';
import { SimMesh } from './sim-mesh.ts';
import type { SimNet } from './sim-net.ts';
import type { SimStats } from './sim-network.ts';
import { electionMode, readOf, type SimNode, type SimNodeOptions } from './sim-node.ts';
import { checkSimulateOptions, nodeOptionsOf, type SimSettings } from './sim-options.ts';
import { SimProcess } from './sim-process.ts';
import { between, type Random, seededRandom } from './sim-random.ts';
import type { SimStore } from './sim-store.ts';
import { SimTabs } from './sim-tabs.ts';
import { describeEvent, Trace } from './trace.ts';

/** Options for {@link simulate}. Node options apply to every node, as in `join()`. @beta */
export interface SimulateOptions extends SimSettings {
  /** Called whenever a node starts or restarts. Set up your application here. */
  readonly started?: (node: SimNode, sim: Simulation) => void;
}

/**
 * Creates a deterministic simulation of a cluster in virtual time.
 *
 * The production runtime, state machine and codec run in simulated processes and a simulated
 * network. Invariants are checked after every event.
 *
 * @param options - The seed, the nodes, and the options they share.
 * @returns A simulation that is idle until you call `run()` or `runUntil()`.
 * @throws TypeError or RangeError naming an invalid option.
 * @example
 * const sim = simulate({ seed: 1, nodes: 3 });
 * await sim.runUntil(() => sim.node('n1').leadership.isSelf);
 * sim.crash('n1');
 * await sim.runUntil(() => sim.node('n2').leadership.isSelf);
 * @beta
 */
export function simulate(options: SimulateOptions): Simulation {
  return new Simulation(options);
}

/** Thrown when an invariant is violated or an expected condition is not met in time. @beta */
export class SimulationError extends Error {
  static {
    SimulationError.prototype.name = 'SimulationError';
  }
}

/** A simulated cluster. See {@link simulate}. @beta */
export class Simulation {
  readonly seed: number;
  readonly cluster: string;
  readonly #options: SimulateOptions;
  readonly #nodeOptions: SimNodeOptions;
  readonly #scheduler = new Scheduler();
  readonly #environment: SimMesh | SimTabs;
  readonly #random: Random;
  readonly #trace: Trace;
  readonly #checker: Checker;
  readonly #mode: ReturnType<typeof electionMode> | 'tabs';
  readonly #processes = new Map<string, SimProcess>();
  readonly #fences = new Map<string, SimFence>();
  /** Nodes that have run since the last check. */
  readonly #touched = new Set<SimProcess>();
  #violation: string | null = null;
  #isRunning = false;
  #startCount = 0;

  /** @internal */
  constructor(options: SimulateOptions) {
    checkSimulateOptions(options);

    const { seed, nodes = 3, startSpreadMs = 0, cluster = 'sim' } = options;
    this.#options = options;
    this.#nodeOptions = nodeOptionsOf(options);
    this.seed = seed;
    this.cluster = cluster;
    this.#random = seededRandom(seed, 0);

    const listed =
      typeof nodes === 'number'
        ? Array.from({ length: nodes }, (_, index) => `n${index + 1}`)
        : nodes;
    const all = listed.map((node) => (typeof node === 'string' ? { id: node } : node));
    this.#trace = new Trace(`# seed ${seed}, nodes ${all.map(({ id }) => id).join(' ')}`);
    this.#environment = this.#makeEnvironment();

    this.#mode = this.isOfTabs ? 'tabs' : electionMode(options.election?.());
    const detection = { ...DEFAULTS.detection, ...options.detection };
    this.#checker = allCheckers({
      ...detection,
      ...(this.isOfTabs && {
        minLeaderSuspicionMs: options.hangTimeoutMs ?? DEFAULT_HANG_TIMEOUT_MS,
      }),
      exclusiveEpochs: this.#mode !== 'rank',
      hasLastResort: this.#mode === 'quorum',
    });

    for (const { id, ...own } of all) {
      this.#start(id, own, between(this.#random, [0, startSpreadMs]));
    }
  }

  /** Injects network faults. @throws RangeError with `engine: 'tabs'`. */
  get net(): SimNet {
    return this.#mesh.net;
  }

  /** Injects browser faults. @throws RangeError with `engine: 'mesh'`. */
  get browser(): SimBrowser {
    if (this.#environment instanceof SimTabs) return this.#environment.browser;
    throw new RangeError("sim.browser requires simulate({ engine: 'tabs' }).");
  }

  /** Whether the simulation uses `engine: 'tabs'`. */
  get isOfTabs(): boolean {
    return this.#environment instanceof SimTabs;
  }

  /** Virtual milliseconds since the simulation began. */
  get now(): number {
    return this.#scheduler.now;
  }

  /** Ids of all nodes that were ever started, in that order. */
  get ids(): readonly string[] {
    return [...this.#processes.keys()];
  }

  /** Ids of the nodes that have neither crashed nor left; paused ones count. */
  get running(): readonly string[] {
    return this.ids.filter((id) => this.#process(id).isUp);
  }

  /** Ids of the running nodes that are not paused or frozen, and so can run application code. */
  get awake(): readonly string[] {
    return this.running.filter((id) => this.#process(id).platform.condition === 'running');
  }

  /** Returns the latest instance with this id, even if it has crashed or left. */
  node(id: string): SimNode {
    return this.#process(id).node;
  }

  /** Advances virtual time. Rejects with a {@link SimulationError} if an invariant is violated. */
  async run(ms: number): Promise<void> {
    checkNumber('ms', ms, 0, Number.MAX_SAFE_INTEGER);
    await this.#loop(this.now + ms, () => false);
  }

  /**
   * Advances virtual time until a condition holds.
   *
   * @param isMet - The condition, evaluated after every event.
   * @param options - `withinMs` is the timeout in virtual time, 60,000 by default.
   * @returns The elapsed virtual milliseconds.
   * @throws {@link SimulationError} on a timeout or a violated invariant. The message includes the
   * seed and the end of the trace.
   */
  async runUntil(
    isMet: () => boolean,
    options: { readonly withinMs?: number } = {},
  ): Promise<number> {
    checkValue('isMet', isMet, FUNCTION, 'sim.runUntil()');
    checkOptions({ withinMs: DURATION }, options, 'sim.runUntil()');
    const { withinMs = 60_000 } = options;
    const begun = this.now;
    if (await this.#loop(begun + withinMs, isMet)) return this.now - begun;
    throw this.#error(`not met within ${withinMs} ms: ${isMet}`);
  }

  /**
   * Resolves after `ms` virtual milliseconds. Use it in place of `setTimeout`. With `node`, the
   * timer uses that node's clock and does not fire while the node is paused or after it crashes.
   */
  sleep(
    ms: number,
    { signal, node }: { readonly signal?: AbortSignal; readonly node?: string } = {},
  ): Promise<void> {
    checkNumber('ms', ms, 0, Number.MAX_SAFE_INTEGER);
    return new Promise((resolve, reject) => {
      const abort = () => {
        cancel();
        reject(signal?.reason);
      };
      const cancel = this.#timer(ms, node, () => {
        signal?.removeEventListener('abort', abort);
        resolve();
      });

      if (signal?.aborted) abort();
      else signal?.addEventListener('abort', abort, { once: true });
    });
  }

  /** Starts another node. */
  add(id: string, options: SimNodeOptions = {}): SimNode {
    const known = this.#processes.get(id);
    if (known?.isUp) {
      throw new RangeError(
        `sim.add(): ${id} is already running. Use a new id, or call sim.restart().`,
      );
    }
    this.#act(`add ${id}`);
    return this.#start(id, options, this.now);
  }

  /** Makes a node leave gracefully by calling `node.leave()`. */
  leave(id: string): void {
    const { node } = this.#upProcess(id);
    this.#act(`leave ${id}`);
    node.leave().catch((error: unknown) => this.#act(`leave ${id} failed: ${error}`));
    this.#touched.add(this.#process(id));
  }

  /** Crashes a node silently, so its peers still see their links as up. */
  crash(id: string): void {
    const process = this.#upProcess(id);
    this.#act(`crash ${id}`);
    process.crash();
  }

  /**
   * Starts a new instance with the same id and options, crashing the old one if it is still
   * running. With `amnesia`, its {@link Simulation.store | store} is erased.
   */
  restart(id: string, options: { readonly amnesia?: boolean } = {}): SimNode {
    checkOptions({ amnesia: BOOLEAN }, options, 'sim.restart()');
    const { amnesia = false } = options;
    const process = this.#process(id);
    this.#act(`restart ${id}${amnesia ? ' with amnesia' : ''}`);
    if (process.isUp) process.crash();
    if (amnesia) this.#mesh.forget(id);
    return this.#start(id, process.options, this.now);
  }

  /** Pauses a node without warning. Nothing runs in its process, and incoming events are queued. */
  pause(id: string): void {
    const process = this.#upProcess(id);
    this.#act(`pause ${id}`);
    process.pause();
  }

  /**
   * Ends a pause or a freeze, if there is one. The node receives its queued events, and then its
   * overdue timers fire.
   */
  resume(id: string): void {
    const process = this.#upProcess(id);
    this.#act(`resume ${id}`);
    this.#resume(process);
  }

  /** Like `pause()`, but the node first receives the browser's `freeze` event. */
  freeze(id: string): void {
    const process = this.#upProcess(id);
    this.#act(`freeze ${id}`);
    process.freeze();
  }

  /** Hides a node's page. */
  hide(id: string): void {
    const process = this.#upProcess(id);
    this.#act(`hide ${id}`);
    process.show(false);
  }

  /** Makes a node's page visible again. Pages start out visible. */
  show(id: string): void {
    const process = this.#upProcess(id);
    this.#act(`show ${id}`);
    process.show(true);
  }

  /** Ends a freeze. The node receives the browser's `resume` event before its queued events. */
  thaw(id: string): void {
    const process = this.#upProcess(id);
    this.#act(`thaw ${id}`);
    this.#resume(process);
  }

  /** Applies skew or drift to a node's clocks. */
  clock(id: string, fault: SimClockFault): void {
    const { platform } = this.#upProcess(id);
    const { jumpMs = 0, rate } = fault;
    this.#act(`clock ${id} jump=${jumpMs}${rate === undefined ? '' : ` rate=${rate}`}`);
    platform.setClock(fault);
  }

  /**
   * Aligns a node's timers to multiples of `intervalMs`, as in a hidden tab. Pass 0 to stop.
   * Throttled nodes wake together, like tabs in one browser, unless `phaseMs` offsets them.
   *
   * By default this is the worst case, a page whose timer worker is blocked. With
   * `hasTimerWorker`, heartbeats, `sleep()` and `call.after()` stay on time, as in most pages.
   */
  throttle(
    id: string,
    intervalMs: number,
    options: { readonly phaseMs?: number; readonly hasTimerWorker?: boolean } = {},
  ): void {
    const { platform } = this.#upProcess(id);
    checkNumber('intervalMs', intervalMs, 0, Number.MAX_SAFE_INTEGER);
    checkNumber('phaseMs', options.phaseMs ?? 0, 0, Number.MAX_SAFE_INTEGER);
    this.#act(`throttle ${id} ${intervalMs}${options.hasTimerWorker ? ' worker' : ''}`);
    platform.throttle(intervalMs, options);
  }

  /**
   * Releases a node's liveness lock, which proves to its linked peers that it is gone. Only a
   * closed page releases this lock, so a running node is crashed first.
   */
  proof(id: string): void {
    const process = this.#process(id);
    this.#act(`proof ${id}`);
    if (process.isUp) process.crash();
    this.#scheduler.schedule(this.now, () => process.place.hintOthers('gone'));
  }

  /** @internal Reports a node's presence to its peers, as a signaling server would. */
  hint(id: string, kind: Exclude<Hint, 'gone'>): void {
    const { place, node } = this.#process(id);
    if (kind === 'paused') this.#observe({ type: 'paused', node });
    else if (kind !== 'present' && kind !== 'unreachable') this.#observe({ type: 'away', node });
    this.#act(`hint ${id} ${kind}`);
    this.#scheduler.schedule(this.now, () => place.hintOthers(kind));
  }

  /** Returns the named fenced resource, which nodes access with their `term.token`. */
  fence(name: string): SimFence {
    const known = this.#fences.get(name);
    if (known !== undefined) return known;

    let lastLine = '';
    const fence = new SimFence(this.cluster, (use) => {
      const entry = { at: this.now, ...use };
      const { epoch, holder } = entry.token;
      const line = `fence ${name} ${entry.verdict} epoch=${epoch} holder=${holder}`;
      // Leaders write repeatedly, so trace only a change of token or verdict.
      if (line !== lastLine) this.#trace.add(this.now, 'sim', line);
      lastLine = line;
      this.#observe({ type: 'fence', name, entry });
      return entry;
    });

    this.#fences.set(name, fence);
    return fence;
  }

  /** The store of a voter or of a node with `store: true`, or else the storage of its `device`. */
  store(id: string): SimStore {
    this.#process(id);
    return this.#mesh.store(id);
  }

  /** Returns the trace, one line per event. The same seed produces identical text. */
  trace(): string {
    return this.#trace.text();
  }

  /** Returns the traffic totals for all instances with this id. */
  stats(id: string): SimStats {
    this.#process(id);
    return { ...this.#mesh.network.stats(id) };
  }

  /** @internal The virtual time, how to repeat the run, and the end of its trace. */
  where(): string {
    const replay = this.#options.replay ?? `reproduce with simulate({ seed: ${this.seed} })`;
    return `at ${this.now} ms, seed ${this.seed}; ${replay}\n${this.#trace.tail(TAIL_LINES)}`;
  }

  /** @internal Passes the checkers an observation that the simulator cannot make itself. */
  observe(observation: Observation): void {
    this.#observe(observation);
  }

  #timer(ms: number, node: string | undefined, callback: () => void): () => void {
    if (node !== undefined) return this.#process(node).platform.timer(callback, ms);
    const task = this.#scheduler.schedule(this.now + ms, callback);
    return () => {
      task.cancelled = true;
    };
  }

  #start(id: string, own: SimNodeOptions, startAt: number): SimNode {
    this.#startCount += 1;
    const seeded = seededRandom(this.seed, 1 + this.#startCount);
    const offsetMs = Math.floor(seeded() * MAX_CLOCK_OFFSET_MS);

    // The instance id is drawn first, and must be unique even when jitter is off.
    let isNamed = false;
    const random = () => (isNamed && this.#options.jitter === false ? 0.5 : seeded());
    const clock = new SimClock(this.#scheduler, startAt, offsetMs);
    const ran = () => this.#touched.add(process);
    const platform = { scheduler: this.#scheduler, clock, random, startAt, ran };

    const process = new SimProcess({
      id,
      options: own,
      common: this.#nodeOptions,
      place: this.#environment.place(id, platform),
      watcher: {
        now: () => this.now,
        recorded: (event) => this.#trace.add(this.now, id, describeEvent(event)),
        observed: (observation) => this.#observe(observation),
      },
    });
    isNamed = true;

    this.#processes.set(id, process);
    this.#options.started?.(process.node, this);
    return process.node;
  }

  #resume(process: SimProcess): void {
    process.resume();
    this.#environment.resumed();
    this.#touched.add(process);
  }

  /** Returns whether `isMet()` became true by `until`. */
  async #loop(until: number, isMet: () => boolean): Promise<boolean> {
    if (this.#isRunning) {
      throw new TypeError(
        'The simulation is already running. Await the previous run() or runUntil() first.',
      );
    }

    this.#isRunning = true;
    const settling = new Settling();
    try {
      for (;;) {
        await settling.settle();
        this.#check();
        if (isMet()) return true;

        const task = this.#scheduler.take(until);
        if (task === null) break;
        task.run();
      }

      this.#scheduler.advanceTo(until);
      return isMet();
    } finally {
      settling.close();
      this.#isRunning = false;
    }
  }

  #check(): void {
    for (const process of this.#touched) {
      if (process.platform.condition === 'running') this.#observe(readOf(process.node));
      this.#checkQueue(`the queue of ${process.id}`, process.platform.heldCount);
    }

    if (this.#touched.size > 0) {
      if (this.#mode === 'quorum') this.#checkLeases();
      if (this.#mode === 'tabs') this.#checkClaims();
    }
    this.#touched.clear();

    this.#checkQueue('the network', this.#scheduler.size);
    if (this.#violation !== null) throw this.#error(this.#violation);
  }

  /** Samples all nodes at the same instant, including paused ones. */
  #checkLeases(): void {
    const running = [...this.#processes.values()].filter(({ isUp }) => isUp);
    const holders = running.map(({ node }) => node).filter(({ leadership }) => leadership.isSelf);
    if (holders.length > 1) this.#observe({ type: 'leases', holders });
  }

  /** Skips tabs that are paused or catching up, which cannot yet know of a stolen lock. */
  #checkClaims(): void {
    const awake = [...this.#processes.values()].filter(
      ({ isUp, platform }) => isUp && platform.isCaughtUp,
    );
    const leading = awake.map(({ node }) => node).filter(({ leadership }) => leadership.isSelf);
    const claims = leading.map((node) => ({ node, epoch: node.leadership.epoch }));
    this.#observe({ type: 'claims', claims, at: this.now });
  }

  #checkQueue(what: string, count: number): void {
    if (count > MAX_QUEUE) this.#observe({ type: 'queue', what, count, max: MAX_QUEUE });
  }

  /** Defers a violation until the event ends, since errors in listeners never reach the test. */
  #observe(observation: Observation): void {
    this.#violation ??= this.#checker(observation);
  }

  #error(what: string): SimulationError {
    return new SimulationError(`${what}\n${this.where()}`);
  }

  get #mesh(): SimMesh {
    if (this.#environment instanceof SimMesh) return this.#environment;
    throw new RangeError(
      'The network and stores require engine: "mesh", but this simulation uses "tabs".',
    );
  }

  #makeEnvironment(): SimMesh | SimTabs {
    const { engine, browser, latencyMs, bandwidthKbps } = this.#options;
    const watcher = this.#environmentWatcher();
    const common = { seed: this.seed, cluster: this.cluster, scheduler: this.#scheduler, watcher };
    if (engine === 'tabs') {
      const isWebKit = browser === 'webkit';
      return new SimTabs({ ...common, latencyMs: latencyMs ?? [1, 4], isWebKit });
    }
    const ids = () => this.ids;
    return new SimMesh({ ...common, latencyMs: latencyMs ?? [5, 30], bandwidthKbps, ids });
  }

  #environmentWatcher(): SimEnvironmentWatcher {
    const logsMessages = this.#options.trace === 'messages';
    return {
      received: (to, from, local, what, isIgnored) => {
        if (!isIgnored) this.#observe({ type: 'received', node: to, from, local });
        if (logsMessages) this.#trace.add(this.now, to.id, `heard ${from.id} ${what()}`);
      },
      closed: (node) => this.#observe({ type: 'ended', node, how: 'closed' }),
      unstored: (epoch) => this.#observe({ type: 'unstored', epoch }),
      trace: (id, what) => this.#trace.add(this.now, id, what),
    };
  }

  #act(what: string): void {
    this.#trace.add(this.now, 'sim', what);
  }

  #process(id: string): SimProcess {
    const process = this.#processes.get(id);
    if (process !== undefined) return process;
    throw new RangeError(`id must be one of ${this.ids.join(', ')}, got ${id}`);
  }

  #upProcess(id: string): SimProcess {
    const process = this.#process(id);
    if (process.isUp) return process;
    throw new RangeError(`${id} is not running. Call sim.restart() first.`);
  }
}

/** Monotonic clocks start up to a day apart, which exposes code that mixes up their readings. */
const MAX_CLOCK_OFFSET_MS = 86_400_000;
/** The limit for any simulated queue, far above what a healthy run needs. */
const MAX_QUEUE = 60_000;
/** The number of trace lines in an error message. */
const TAIL_LINES = 40;
