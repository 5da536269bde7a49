import { SimulationError } from '../../packages/core/src/testing/simulator/simulate.ts';
import { type Fault, faultSchedule } from './fault-schedule.ts';
import { views } from './script.ts';
import { AGREEMENT_MS, ScriptRunner } from './script-runner.ts';

/** Options of {@link runSchedule}. */
export interface ScheduleRunOptions {
  readonly seed: number;
  readonly nodes: number;
  /** How long to inject faults, in virtual milliseconds. */
  readonly forMs: number;
  readonly trace?: 'events' | 'messages';
  /** Kinds of faults to leave out. @defaultValue none */
  readonly without?: readonly Fault[];
  /** Uses a quorum election. @defaultValue false */
  readonly voting?: boolean;
  /** The nodes are tabs of one browser. @defaultValue false */
  readonly tabs?: boolean;
  /** The time allowed to converge after the last fault, in virtual ms. @defaultValue 30,000 */
  readonly withinMs?: number;
  /** Replaces the generated script. Used when shrinking a failure. */
  readonly script?: readonly string[];
}

/** The result of {@link runSchedule}. */
export interface ScheduleRun {
  readonly script: readonly string[];
  /** An invariant violation or a failure to converge. `null` if the run passed. */
  readonly error: SimulationError | null;
  readonly trace: string;
  readonly views: readonly string[];
  readonly summary: string;
}

/** Runs a cluster through random faults with all checkers on, then requires it to converge. */
export async function runSchedule(options: ScheduleRunOptions): Promise<ScheduleRun> {
  const { trace = 'events' } = options;
  const replay = commandOf(options);
  const script = options.script ?? scriptOf(options);
  const [first = '', ...lines] = script;
  const runner = new ScriptRunner(first, { trace, replay });
  const begun = performance.now();
  const error = await outcome(async () => {
    for (const line of lines) await runner.execute(line);
  });
  const spent = (performance.now() - begun) / 1000;
  const { sim } = runner;
  const summary = `${sim.now / 1000} virtual seconds in ${spent.toFixed(2)} s; repeat: ${replay}`;
  return { script, error, trace: sim.trace(), views: views(sim), summary };
}

/** The command that repeats a run. */
function commandOf(options: ScheduleRunOptions): string {
  const { seed, nodes, forMs, without = [], voting = false, withinMs } = options;
  const words = [`--seed ${seed} --nodes ${nodes} --seconds ${forMs / 1000}`];
  if (voting) words.push('--quorum');
  if (options.tabs) words.push('--tabs');
  for (const fault of without) words.push(`--without ${fault}`);
  if (isOwn(withinMs)) words.push(`--within ${withinMs / 1000}`);
  return `npm run sim -- ${words.join(' ')}`;
}

function scriptOf(options: ScheduleRunOptions): readonly string[] {
  const { withinMs } = options;
  const lines = faultSchedule(options);
  return isOwn(withinMs) ? lines.with(-1, `${lines.at(-1)} within=${withinMs}`) : lines;
}

function isOwn(withinMs: number | undefined): withinMs is number {
  return withinMs !== undefined && withinMs !== AGREEMENT_MS;
}

/**
 * Shrinks a failing script by removing nodes and lines for as long as it fails the same way. The
 * first and last lines, `start` and `settle`, are always kept.
 */
export async function shrinkSchedule(
  failing: ScheduleRunOptions,
  run: ScheduleRun,
): Promise<ScheduleRun> {
  let best = run;
  const isShorter = async (script: readonly string[]) => {
    const shorter = await runSchedule({ ...failing, script }).catch(() => null);
    if (shorter === null || kindOf(shorter.error) !== kindOf(best.error)) return false;
    best = shorter;
    return true;
  };
  for (let count = Infinity; best.script.length < count;) {
    count = best.script.length;
    for (let chunk = Math.ceil(count / 2); chunk >= 1; chunk = Math.floor(chunk / 2)) {
      for (let at = 1; at < best.script.length - 1;) {
        const most = Math.min(chunk, best.script.length - 1 - at);
        if (!(await isShorter(best.script.toSpliced(at, most)))) at += chunk;
      }
    }
    for (const id of idsOf(best.script)) await isShorter(withoutNode(best.script, id));
  }
  return best;
}

/** Formats a run as a scenario file that tests can replay. */
export function scenarioOf({ script, error }: ScheduleRun): string {
  const [what = 'all is well'] = error?.message.split('\n') ?? [];
  return `# ${what}\n# Shrunk from a random fault schedule.\n\n${script.join('\n')}\nshow\n----\n`;
}

function idsOf([first = '']: readonly string[]): string[] {
  return first.split(' ').flatMap((word) => /^n\d+/.exec(word)?.[0] ?? []);
}

/** Removes every mention of a node from a script. */
function withoutNode(script: readonly string[], id: string): string[] {
  const isOther = (word: string) => !new RegExp(`^${id}(?!\\d)`).test(word);
  const [first = '', ...lines] = script;
  const rest = lines.flatMap((line) => {
    if (line.startsWith('partition')) return [line.split(' ').filter(isOther).join(' ')];
    return line.split(' ').every(isOther) ? [line] : [];
  });
  return [first.split(' ').filter(isOther).join(' '), ...rest];
}

/** Classifies a failure by its rule id or timeout, ignoring the details. */
function kindOf(error: SimulationError | null): string | undefined {
  return /^(?:[A-Z]\d+:|not met within \d+ ms)/.exec(error?.message ?? '')?.[0];
}

async function outcome(body: () => Promise<void>): Promise<SimulationError | null> {
  try {
    await body();
    return null;
  } catch (error) {
    if (error instanceof SimulationError) return error;
    throw error;
  }
}
