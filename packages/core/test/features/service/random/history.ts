import type { Simulation } from '../../../../src/testing/index.ts';

export type Property =
  | 'at-most-once'
  | 'call-id'
  | 'cleanup'
  | 'convergence'
  | 'election'
  | 'fault-event'
  | 'lost-write'
  | 'order'
  | 'outage'
  | 'outcome'
  | 'progress'
  | 'read-your-writes'
  | 'ready'
  | 'scope'
  | 'set'
  | 'stream'
  | 'termination';

/** The value of the shared state, which identifies the `set()` that produced it. */
export interface Write {
  readonly epoch: number;
  readonly holder: string;
  /** The position among all writes of the schedule. */
  readonly serial: number;
  /** One more than the count that the writer read. */
  readonly count: number;
}

export const INITIAL: Write = { epoch: 0, holder: '', serial: 0, count: 0 };

/** A partial order: after a split brain, writes by two leaders of one epoch are concurrent. */
export function precedes(a: Write, b: Write): boolean {
  if (a.epoch !== b.epoch) return a.epoch < b.epoch;
  return a.holder === b.holder && a.serial < b.serial;
}

/** Records what the members of one schedule did, and which properties were violated. */
export class History {
  /** The first violation of each property. */
  readonly violations = new Map<Property, string>();
  /** How often each noteworthy event occurred, to show that the checks are not vacuous. */
  readonly coverage = new Map<string, number>();
  /** The `call.id` of every request that has started. */
  readonly callIds = new Map<string, string>();
  /** The scope of each `withLeader()` block, and the factory run that served its first call. */
  readonly scopes = new Map<string, { readonly id: string; readonly run: symbol }>();
  readonly writes: Write[] = [];
  /** Whether members still start operations and factories still misbehave. */
  isActive = true;
  /** Writes stop before the faults do, so that a later write cannot mask a lost one. */
  isWriting = true;
  /** Whether the server behind the services is down. */
  isServerDown = false;
  /** The `fail()` of every factory run that is connected to that server. */
  readonly connections = new Set<() => void>();
  readonly #sim: Simulation;
  readonly #lines: string[] = [];

  constructor(sim: Simulation) {
    this.#sim = sim;
  }

  log(who: string, what: string): void {
    this.#lines.push(
      `${String(Math.round(this.#sim.now * 1000) / 1000).padStart(9)}  ${who}  ${what}`,
    );
  }

  cover(event: string): void {
    this.coverage.set(event, (this.coverage.get(event) ?? 0) + 1);
  }

  fail(property: Property, detail: string): void {
    this.log('VIOLATION', `${property}: ${detail}`);
    if (this.violations.has(property)) return;
    this.violations.set(property, `at ${Math.round(this.#sim.now)} ms, ${detail}`);
  }

  /** The simulator's trace and the application's log, merged by time. */
  trace(): string {
    const timeOf = (line: string) => Number.parseFloat(line) || 0;
    const lines = [...this.#sim.trace().trimEnd().split('\n'), ...this.#lines];
    return lines.sort((a, b) => timeOf(a) - timeOf(b)).join('\n');
  }
}
