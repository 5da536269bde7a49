import {
  type Simulation,
  SimulationError,
} from '../../packages/core/src/testing/simulator/simulate.ts';

/**
 * One line of the simulator's trace. `who` is a node's id, or `sim` for a command or a fence's
 * verdict.
 */
export interface TraceEvent {
  readonly at: number;
  readonly who: string;
  readonly what: string;
}

export function traceEvents(sim: Simulation): TraceEvent[] {
  const lines = sim.trace().matchAll(/^ *([\d.]+) {2}(\S+) {2}(.*)$/gm);
  return Array.from(lines, ([, at, who = '', what = '']) => ({ at: Number(at), who, what }));
}

/**
 * Lists events without their times, as sequences. A sequence is what one node reports about one
 * subject (a member, the leader, the voters), or what happens to one lock or fence. Nodes that
 * report the same sequence share it:
 *
 * ```text
 * n2 n3: membersuspect n1
 *   then memberleave n1 (evicted)
 * ```
 *
 * Which of two sequences advances first usually depends on whose timer fires first, so the list
 * does not say. Where that order is the point, the scenario asserts it.
 */
export function describeEvents(events: readonly TraceEvent[]): string[] {
  const sequences = new Map<string, { owner: string; steps: string[] }>();
  for (const event of events) {
    const { subject, owner, step } = classify(event) ?? {};
    if (!owner || !step) continue;
    const key = `${subject} ${owner}`;
    sequences.set(key, { owner, steps: [...(sequences.get(key)?.steps ?? []), step] });
  }
  const owners = new Map<string, string[]>();
  for (const [, { owner, steps }] of [...sequences].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const text = withoutRaces(steps).join('\n  then ');
    owners.set(text, [...(owners.get(text) ?? []), owner]);
  }
  return Array.from(owners, ([text, ids]) => `${ids.join(' ')}: ${text}`);
}

/**
 * Checks `assert "n2 memberleave n1" 18000-22000 ms after "n2 membersuspect n1"`. Without the
 * range, it checks only the order. Each quote means the latest event that starts with those words,
 * such as `sim crash n1`.
 *
 * @throws TypeError if the line is invalid, or SimulationError if the assertion fails.
 */
export function assertOrder(sim: Simulation, line: string): void {
  const match = /^assert "(.+)" (?:(\d+)-(\d+) ms )?after "(.+)"$/.exec(line);
  if (!match) throw new TypeError(`expected assert "…" [MIN-MAX ms] after "…", got ${line}`);
  const [, later = '', minMs = 0, maxMs = Infinity, earlier = ''] = match;
  const events = traceEvents(sim);
  const fail = (reason: string): never => {
    throw new SimulationError(`${line}: ${reason}\n${sim.where()}`);
  };
  const find = (words: string) =>
    events.findLast(({ who, what }) => `${who} ${what} `.startsWith(`${words} `)) ??
    fail(`"${words}" never happened`);
  const [first, second] = [find(earlier), find(later)];
  if (events.indexOf(second) <= events.indexOf(first)) fail('it came first');
  const delayMs = second.at - first.at;
  if (delayMs < Number(minMs) || delayMs > Number(maxMs)) fail(`it took ${delayMs} ms`);
}

/**
 * Returns the sequence that an event belongs to, or `null` for a command, which the script already
 * shows.
 */
function classify({ who, what }: TraceEvent) {
  const [type = '', member = ''] = what.split(' ');
  const [, verdict] = /^fence \S+ (.*) holder=/.exec(what) ?? [];
  if (verdict) return { subject: 'fence', owner: 'fence', step: verdict };
  if (who === 'sim') return null;
  // The rest of a lock's name is an instance id or a timeout.
  const [, verb, lock] = /^(holds|is robbed of) doyen\/sim\/(\w+)/.exec(what) ?? [];
  if (lock) return { subject: `lock ${lock}`, owner: 'lock', step: `${who} ${verb} ${lock}` };
  const isAboutMember = type.startsWith('member') || type === 'linkchange';
  return { subject: isAboutMember ? `about ${member}` : type, owner: who, step: what };
}

/**
 * Leaves out the steps that happen only if one timer beats another. A scenario can still assert
 * them.
 */
function withoutRaces(steps: readonly string[]): readonly string[] {
  // News of a member may arrive through others first, and then its link changes once more.
  if (steps.some((step) => step.startsWith('member')))
    return steps.filter((step) => !step.startsWith('linkchange'));
  // A node may or may not time out on its leader before it hears from the successor.
  const timeout = /-> nobody epoch=\d+ \((?:silent|evicted)\)\nchange nobody /g;
  return steps.join('\n').replace(timeout, '').split('\n');
}
