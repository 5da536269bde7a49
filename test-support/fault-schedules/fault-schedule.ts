import {
  between,
  type Random,
  seededRandom,
} from '../../packages/core/src/testing/simulator/sim-random.ts';

/** Options of {@link faultSchedule}. */
export interface FaultScheduleOptions {
  readonly seed: number;
  /** The initial number of nodes. */
  readonly nodes: number;
  /** How long to inject faults, in virtual milliseconds. */
  readonly forMs: number;
  /** Average time between two faults. @defaultValue drawn from 0.8, 2.5 and 6 s by the seed */
  readonly everyMs?: number;
  /** Kinds of faults to leave out. @defaultValue none */
  readonly without?: readonly Fault[];
  /** Uses a quorum election with every initial node as a voter, and adds storage faults. */
  readonly voting?: boolean;
  /** Simulates browser tabs, with stolen locks and counter faults. */
  readonly tabs?: boolean;
}

/** `slow` is the final phase, in which members stay slow while their leader ends. */
export type Fault = Incident | 'slow';

/** A fault or a recovery from one. `reload` restarts a running node. */
type Incident =
  | (typeof FAULTS)[number]
  | (typeof RANK_FAULTS)[number]
  | (typeof VOTING_FAULTS)[number]
  | (typeof TABS_FAULTS)[number];

/**
 * Generates a random fault script. It then clears all faults and requires the remaining nodes to
 * converge, and to replace their leader while some are slow. The same options produce the same
 * script.
 */
export function faultSchedule(options: FaultScheduleOptions): string[] {
  const { seed, nodes, forMs, without = [], voting = false, tabs = false } = options;
  const faults = incidentsOf({ voting, tabs }).filter((fault) => !without.includes(fault));
  const hasSlowPhase = !without.includes('slow');
  const builder = new ScheduleBuilder(seededRandom(seed, 1_000_003), nodes, voting);
  if (tabs) builder.startTabs(seed);
  else builder.start(seed, hasSlowPhase && !voting && seed % 2 === 0);
  const everyMs = options.everyMs ?? builder.pace();
  for (let passed = 0; passed < forMs;) passed += builder.next(everyMs, faults);
  builder.calm();
  if (hasSlowPhase) builder.slowPhase(voting && !hasPreVote(seed));
  return builder.lines;
}

interface Mode {
  readonly voting: boolean;
  readonly tabs: boolean;
}

/** Returns the applicable faults. */
export function knownFaults(mode: Mode): readonly Fault[] {
  return [...incidentsOf(mode), 'slow'];
}

/** Repeated entries are more likely to be picked. */
function incidentsOf({ voting, tabs }: Mode): readonly Incident[] {
  if (tabs) return TABS_FAULTS;
  return voting ? [...FAULTS, ...VOTING_FAULTS] : [...FAULTS, ...RANK_FAULTS];
}

/** Builds a script while tracking the state of each node. */
class ScheduleBuilder {
  readonly lines: string[] = [];
  readonly #random: Random;
  readonly #ids: string[];
  readonly #maxIds: number;
  readonly #isVoting: boolean;
  #isOfTabs = false;
  readonly #initialVoters: readonly string[];
  /** Whether one voter may lose its store. Schedules do either this or remove voters. */
  #mayForget: boolean;
  #hasForgotten = false;
  readonly #states = new Map<string, NodeCondition>();
  readonly #nonCandidates = new Set<string>();

  constructor(random: Random, nodes: number, isVoting: boolean) {
    this.#random = random;
    this.#isVoting = isVoting;
    // A quorum never recovers if a majority loses its state, or possibly if one of two voters does.
    this.#mayForget = isVoting && nodes > 2 && random() < 0.5;
    this.#ids = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
    this.#maxIds = nodes + 1 + Math.ceil(nodes / 4);
    this.#initialVoters = [...this.#ids];
    for (const id of this.#ids) this.#states.set(id, 'up');
  }

  /** Most clusters start uniformly. The rest get skewed clocks and explicit start times. */
  start(seed: number, hasStores: boolean): void {
    const isMixed = this.#random() < 0.4;
    const nodes = this.#ids.map((id) => `${id}${isMixed ? this.#mark() : ''}`);
    const strategy = this.#random() < 0.2 ? ' strategy=highest-id' : '';
    const quorum = this.#isVoting ? ` quorum=${this.#ids.join(',')}${quorumOptions(seed)}` : '';
    const how = `latency=5-30 jitter=on fence=on${hasStores ? ' store=on' : ''}${strategy}${quorum}`;
    this.lines.push(`start seed=${seed} ${how} ${nodes.join(' ')}`);
  }

  /** Picks a browser at random, since they order some events differently. */
  startTabs(seed: number): void {
    this.#isOfTabs = true;
    const browser = this.#pick(['chromium', 'webkit']);
    const how = `engine=tabs browser=${browser} latency=1-4 jitter=on fence=on`;
    this.lines.push(`start seed=${seed} ${how} ${this.#ids.join(' ')}`);
  }

  /** Picks the mean interval between faults, from overlapping bursts to isolated faults. */
  pace(): number {
    return this.#pick([800, 2_500, 2_500, 6_000]);
  }

  /** Adds a delay and a fault. Returns the delay. */
  next(everyMs: number, faults: readonly Incident[]): number {
    const ms = 1 + Math.floor(this.#random() * 2 * everyMs);
    this.lines.push(`run ${ms}`);
    this[this.#pick(faults)]();
    return ms;
  }

  /** Ends all faults. */
  calm(): void {
    if (this.#ids.every((id) => this.#states.get(id) === 'ended')) this.restart();
    // A cluster that is whole and fast again hides an election that needs every voter or a quick
    // reply. So a quorum also has to lose a minority on a slow network, and then recover again.
    if (this.#isVoting) {
      this.candidacy();
      this.lines.push('settle', `latency ${this.#pick(['50 100', '140 170', '50 400'])}`);
      this.lines.push(`failover ${this.#pick(['crash', 'pause', 'leave'])}`);
    }
    this.lines.push('settle');
  }

  /** Ends the leader while others stay slow, within the known limits. */
  slowPhase(isMild: boolean): void {
    this.lines.push('muster', `slow ${this.#slowness(isMild)}`);
    // A voter's blocks and round trips share one limit, so a quorum gets one kind at a time.
    if (!this.#isVoting && this.#random() < 0.3) this.lines.push(`slow ${this.#slowness(isMild)}`);

    const ends = ['crash', 'leave', 'pause', ...(this.#isOfTabs ? [] : ['kill', 'kill', 'refuse'])];
    const together = this.#pick([0, 0, 0, 2, 3]);
    this.lines.push(`run ${this.#integer(1, 15_000)}`);
    this.lines.push(`outlast ${this.#pick(ends)} together=${together}`, 'settle');
  }

  /** `isMild` is for voters without pre-vote, which disrupt each other's slow campaigns. */
  #slowness(isMild: boolean): string {
    const kinds = ['stalls', 'stalls', 'store', ...(this.#isOfTabs ? [] : ['lag', 'loss'])];
    const kind = this.#pick(kinds);
    const from = `from=${this.#integer(0, this.#maxIds)}`;
    if (kind === 'lag') return `lag 1 ${from} ms=${this.#pick([100, 400, isMild ? 400 : 800])}`;
    if (kind === 'loss') return `loss 1 ${from} rate=${this.#pick([0.02, 0.05])}`;

    const who = `${this.#pick([1, 2, this.#maxIds])} ${from}`;
    if (kind === 'store') return `store ${who} ms=${this.#pick([300, 800, isMild ? 800 : 1500])}`;

    const blockMs = this.#pick(this.#isVoting ? [1200, 2200, 2500] : [1200, 2500, 2500, 6000]);
    // A voter whose blocks exceed the known limit needs long breaks to elect anybody in time.
    const voterBreaksMs = blockMs > 1900 ? [2800, 5000] : [1000, 2800];
    const breakMs = this.#pick(this.#isVoting ? voterBreaksMs : [300, 1000, 2000, 5000]);
    return `stalls ${who} blockMs=${blockMs} breakMs=${breakMs}`;
  }

  crash(): void {
    this.#change('crash', 'up', 'ended');
  }

  leave(): void {
    this.#change('leave', 'up', 'ended');
  }

  restart(): void {
    this.#change('restart', 'ended', 'up');
  }

  reload(): void {
    this.#change('restart', 'up', 'up');
  }

  /** Adds a new node, or restarts a stopped one with different options. */
  add(): void {
    const ended = this.#in('ended');
    const isNew = this.#ids.length < this.#maxIds && (ended.length === 0 || this.#random() < 0.5);
    if (!isNew && ended.length === 0) return;
    const id = isNew ? `n${this.#ids.length + 1}` : this.#pick(ended);
    if (isNew) this.#ids.push(id);
    const options = this.#isOfTabs
      ? this.#pick(['', ` jump=${this.#jump()}`])
      : this.#pick(['', '', ` jump=${this.#jump()}`, ` startedAt=${this.#stamp()}`]);
    this.lines.push(`add ${id}${options}`);
    this.#begin(id);
  }

  pause(): void {
    this.#change('pause', 'up', 'paused');
  }

  resume(): void {
    this.#end('resume', 'paused');
  }

  freeze(): void {
    this.#change('freeze', 'up', 'frozen');
  }

  thaw(): void {
    this.#end('thaw', 'frozen');
  }

  /** Closes a node's page, which releases its liveness lock. */
  proof(): void {
    const id = this.#pick(this.#ids);
    this.lines.push(`proof ${id}`);
    this.#states.set(id, 'ended');
  }

  /** Targets the current leader, where faults do the most damage. */
  strike(): void {
    const verb = this.#pick(['crash', 'leave', 'pause', 'pause', 'freeze', 'freeze', 'throttle']);
    // Only Chromium confirms a pause. This draws no number, so that pinned seeds keep their faults.
    const when = ['', ' late'][this.lines.length % 3];
    if (verb === 'pause' && !this.#isOfTabs && when !== undefined) {
      this.lines.push(`hang leader 2600${when}`);
      return;
    }
    this.lines.push(`${verb} leader${verb === 'throttle' ? ' 1000' : ''}`);
  }

  sever(): void {
    this.lines.push(`cut leader ${this.#pick(this.#ids)}${this.#random() < 0.5 ? ' one-way' : ''}`);
  }

  throttle(): void {
    this.#addCommand('throttle', () => this.#throttling(this.#pick([0, 1000, 1000, 60_000])));
  }

  clock(): void {
    this.#addCommand('clock', () => {
      const rate = `rate=${(0.95 + this.#random() * 0.1).toFixed(3)}`;
      return this.#pick([`jump=${this.#jump()}`, rate, 'rate=1']);
    });
  }

  candidacy(): void {
    const candidates = this.#in('up').filter((id) => !this.#nonCandidates.has(id));
    const nonCandidates = this.#in('up').filter((id) => this.#nonCandidates.has(id));
    const isOff = nonCandidates.length === 0 || (candidates.length > 0 && this.#random() < 0.4);
    const fitting = isOff ? candidates : nonCandidates;
    if (fitting.length === 0) return;
    const id = this.#pick(fitting);
    this.lines.push(`candidacy ${id} ${isOff ? 'off' : 'on'}`);
    if (isOff) this.#nonCandidates.add(id);
    else this.#nonCandidates.delete(id);
  }

  resign(): void {
    this.lines.push('resign leader');
  }

  transfer(): void {
    this.lines.push(`transfer leader ${this.#pick(this.#ids)}`);
  }

  meta(): void {
    this.#addCommand('meta', () => `${this.#integer(0, 999)}`);
  }

  /** Gives each running node its own tiebreaker, which may be faulty. */
  tiebreaker(): void {
    for (const id of this.#in('up')) {
      const kind = this.#pick([
        '1',
        '9',
        'members',
        'members',
        'rising',
        'invalid',
        'throws',
        'off',
      ]);
      this.lines.push(`tiebreaker ${id} ${kind} createdAt=${this.#integer(1, 3)}`);
    }
  }

  /** The signaling server or a transport reports on a node, rightly or wrongly. */
  hint(): void {
    const id = this.#pick(['leader', this.#pick(this.#ids)]);
    const kind = this.#pick(['away', 'away', 'present', 'unreachable', 'silent', 'refused']);

    // `silent` matters most for a phone that has just been locked (M22).
    if (kind === 'silent' && this.#states.get(id) === 'up') {
      this.lines.push(`hide ${id}`, 'run 200', `pause ${id}`, 'run 2600');
      this.#states.set(id, 'paused');
    }
    const isFalsePause = kind === 'unreachable' && this.lines.length % 2 === 0;
    this.lines.push(`hint ${id} ${isFalsePause ? 'paused' : kind}`);
  }

  cut(): void {
    const [one, two] = [this.#pick(this.#ids), this.#pick(this.#ids)];
    if (one === two) return;
    this.lines.push(`cut ${one} ${two}${this.#random() < 0.5 ? ' one-way' : ''}`);
  }

  partition(): void {
    const groups: [string[], string[]] = [[], []];
    for (const id of this.#ids) groups[this.#random() < 0.5 ? 0 : 1].push(id);
    this.lines.push(`partition ${groups.map((group) => group.join(' ')).join(' | ')}`);
  }

  heal(): void {
    this.lines.push('heal');
  }

  loss(): void {
    this.lines.push(`loss ${this.#pick([0, 0.01, 0.05, 0.2])}`);
  }

  latency(): void {
    this.lines.push(`latency ${this.#pick(['1 5', '5 30', '50 400'])}`);
  }

  disorder(): void {
    this.lines.push(`${this.#pick(['duplicate', 'reorder'])} ${this.#pick([0, 0.1])}`);
  }

  /** Steals the lock of the leader or of the next tab in line. */
  steal(): void {
    const lock = this.#pick(['leader', 'next']);
    this.lines.push(`steal ${lock} ${this.#pick([0, 100, 1_000, 10_000])}`);
  }

  /** Hides and throttles a page, or shows it again. */
  cover(): void {
    const fitting = this.#in('up');
    if (fitting.length === 0) return;
    const id = this.#pick(fitting);
    const [verb, intervalMs] = this.#pick([
      ['hide', 1_000],
      ['hide', 60_000],
      ['show', 0],
    ] as const);
    this.lines.push(`${verb} ${id}`, `throttle ${id} ${this.#throttling(intervalMs)}`);
  }

  counter(): void {
    this.lines.push(`counter ${this.#pick(['full', 'refused', 'slow', 'ok', 'ok', 'ok'])}`);
  }

  /** Restarts a stopped node with an empty store. */
  amnesia(): void {
    const ended = this.#in('ended').filter((id) => this.#initialVoters.includes(id));
    if (ended.length === 0 || !this.#mayForget) return;
    this.#mayForget = false;
    this.#hasForgotten = true;
    const id = this.#pick(ended);
    this.lines.push(`restart ${id} amnesia`);
    this.#begin(id);
  }

  /**
   * Wipes a voter's store, and replaces the leader at about the time that it swaps the voter back
   * in.
   */
  swap(): void {
    if (!this.#mayForget) return;
    // Bootstrap cannot complete if a store is lost halfway through it (Q0d).
    this.lines.push('heal', 'run 5000');
    this.crash();
    this.amnesia();
    const verb = this.#pick(['leave', 'resign', 'crash']);
    this.lines.push(`run ${this.#integer(3_000, 12_000)}`, `${verb} leader`);
  }

  store(): void {
    const id = this.#pick(this.#initialVoters);
    this.lines.push(`store ${id} ${this.#pick(['read', 'write', 'lost-ack', 'ok', 'ok', 'ok'])}`);
  }

  voters(): void {
    const isSmall = this.#mayForget || this.#hasForgotten;
    const verb = isSmall ? 'add' : this.#pick(['add', 'add', 'remove']);
    this.lines.push(`voters leader ${verb} ${this.#pick(this.#ids)}`);
  }

  #change(verb: string, from: NodeCondition, to: NodeCondition): void {
    const fitting = this.#in(from);
    if (fitting.length === 0) return;
    const id = this.#pick(fitting);
    this.lines.push(`${verb} ${id}`);
    if (verb === 'restart') this.#begin(id);
    else this.#states.set(id, to);
  }

  /** Any node may be paused, because `strike` targets a leader that is unknown until run time. */
  #end(verb: string, from: NodeCondition): void {
    const fitting = this.#in(from);
    const id = this.#pick(fitting.length > 0 && this.#random() < 0.7 ? fitting : this.#ids);
    this.lines.push(`${verb} ${id}`);
    if (this.#states.get(id) === from) this.#states.set(id, 'up');
  }

  /** Tracks a new instance, whose candidacy is reset. */
  #begin(id: string): void {
    this.#states.set(id, 'up');
    this.#nonCandidates.delete(id);
  }

  #addCommand(verb: string, what: () => string): void {
    const fitting = this.#in('up');
    if (fitting.length > 0) this.lines.push(`${verb} ${this.#pick(fitting)} ${what()}`);
  }

  /** About half of all throttled pages have a timer worker. */
  #throttling(intervalMs: number): string {
    return this.lines.length % 2 === 0 ? `${intervalMs} worker` : `${intervalMs}`;
  }

  #in(condition: NodeCondition): string[] {
    return this.#ids.filter((id) => this.#states.get(id) === condition);
  }

  #mark(): string {
    return this.#pick(['', `@${this.#stamp()}`, `~${this.#jump()}`]);
  }

  /** Picks a `startedAt` that is unset, ancient, or close to the start of the simulation. */
  #stamp(): number {
    return this.#pick([0, this.#integer(1, 9), 1_800_000_000_000 + this.#integer(-60_000, 60_000)]);
  }

  #jump(): number {
    return this.#pick([1, -1]) * this.#integer(10_000, 300_000);
  }

  #integer(low: number, high: number): number {
    return between(this.#random, [low, high]);
  }

  #pick<T>(list: readonly T[]): T {
    return list[Math.floor(this.#random() * list.length)] as T;
  }
}

/** Any four consecutive seeds cover every combination. */
function quorumOptions(seed: number): string {
  const preVote = hasPreVote(seed) ? 'on' : 'off';
  const evidence = seed % 4 < 2 ? 'on' : 'off';
  return ` preVote=${preVote} evidence=${evidence}`;
}

const hasPreVote = (seed: number): boolean => seed % 2 === 1;

type NodeCondition = 'up' | 'ended' | 'paused' | 'frozen';

/** Recoveries are as likely as faults, so that the cluster is not down most of the time. */
const FAULTS = [
  'crash',
  'leave',
  'restart',
  'restart',
  'reload',
  'add',
  'pause',
  'resume',
  'freeze',
  'thaw',
  'proof',
  'strike',
  'strike',
  'sever',
  'throttle',
  'clock',
  'candidacy',
  'resign',
  'transfer',
  'meta',
  'cut',
  'partition',
  'partition',
  'heal',
  'heal',
  'loss',
  'latency',
  'disorder',
] as const satisfies readonly (keyof ScheduleBuilder)[];

/** Additional faults for elections without a quorum. */
const RANK_FAULTS = [
  'tiebreaker',
  'tiebreaker',
  'hint',
  'hint',
] as const satisfies readonly (keyof ScheduleBuilder)[];

/** Additional faults for quorum elections. */
const VOTING_FAULTS = [
  'amnesia',
  'swap',
  'swap',
  'store',
  'store',
  'voters',
  'voters',
  'hint',
] as const satisfies readonly (keyof ScheduleBuilder)[];

/** Faults for browser tabs. */
const TABS_FAULTS = [
  'crash',
  'leave',
  'restart',
  'restart',
  'reload',
  'add',
  'pause',
  'pause',
  'resume',
  'resume',
  'freeze',
  'thaw',
  'strike',
  'strike',
  'cover',
  'cover',
  'candidacy',
  'resign',
  'transfer',
  'transfer',
  'meta',
  'steal',
  'steal',
  'counter',
] as const satisfies readonly (keyof ScheduleBuilder)[];
