import {
  BOOLEAN,
  checkValue,
  FUNCTION,
  formatValue,
  integer,
  type Rule,
  type Rules,
  TEXT,
} from '../../base/validation.ts';
import type { Strategy } from '../../engines/mesh/machine/election/strategy.ts';
import type { Quorum } from '../../engines/mesh/quorum.ts';
import { checkBandwidth, checkNumber, checkRange } from './check-range.ts';
import type { SimNodeOptions } from './sim-node.ts';

/** The options of `simulate()` that do not refer to the simulation itself. */
export interface SimSettings extends SimNodeOptions {
  /** An unsigned 32-bit integer. The same seed and calls reproduce a run exactly. */
  readonly seed: number;
  /** A node count (named `n1`, `n2`, …), or a list of nodes. @defaultValue 3 */
  readonly nodes?: number | readonly (string | ({ readonly id: string } & SimNodeOptions))[];
  /**
   * `mesh` simulates networked computers. `tabs` simulates the tabs of one browser, running
   * `join()` from `@doyen/core/tabs`.
   * @defaultValue `'mesh'`
   */
  readonly engine?: 'mesh' | 'tabs';
  /** For `engine: 'tabs'`. WebKit reports stolen locks late. @defaultValue `'chromium'` */
  readonly browser?: 'chromium' | 'webkit';
  /** Creates each node's election strategy. @defaultValue `() => oldestNode()` */
  readonly election?: () => Strategy | Quorum;
  /** Minimum and maximum message latency. @defaultValue `[5, 30]`, or `[1, 4]` for tabs */
  readonly latencyMs?: readonly [number, number];
  /**
   * Each node's upload and download rate in kilobits per second, for `engine: 'mesh'`.
   * `sim.net.bandwidth()` changes it, also for a single node or link.
   * @defaultValue `Infinity`
   */
  readonly bandwidthKbps?: number;
  /** Nodes start at random times within this many milliseconds. @defaultValue 0 */
  readonly startSpreadMs?: number;
  /** @defaultValue `'sim'` */
  readonly cluster?: string;
  /**
   * Whether nodes randomize their timers. Turn it off for timings that are easy to calculate and do
   * not depend on how many random numbers were drawn.
   * @defaultValue true
   */
  readonly jitter?: boolean;
  /**
   * `messages`: the trace also has a line for each message that arrives.
   * @defaultValue `'events'`
   */
  readonly trace?: 'events' | 'messages';
  /** A command that reproduces the run, shown in errors. By default they show only the seed. */
  readonly replay?: string;
}

/** Extracts the options that apply to every node. */
export function nodeOptionsOf(
  options: SimSettings & { readonly started?: unknown },
): SimNodeOptions {
  const {
    seed: _seed,
    engine: _engine,
    browser: _browser,
    nodes: _nodes,
    latencyMs: _latencyMs,
    bandwidthKbps: _bandwidthKbps,
    startSpreadMs: _startSpreadMs,
    cluster: _cluster,
    jitter: _jitter,
    trace: _trace,
    started: _started,
    replay: _replay,
    ...nodeOptions
  } = options;
  return nodeOptions;
}

/**
 * Validates the simulation's own options. Node options are validated when each node starts.
 * @throws TypeError or RangeError naming the invalid option.
 */
export function checkSimulateOptions(options: SimSettings): void {
  if (typeof options !== 'object' || options === null) {
    throw new TypeError(`options must be an object, got ${formatValue(options)}`);
  }
  for (const [name, rule] of Object.entries<Rule>(RULES)) {
    const value: unknown = Reflect.get(options, name);
    if (value !== undefined) checkValue(name, value, rule, 'simulate()');
  }

  const { seed, nodes = 3, latencyMs = [0, 0], startSpreadMs = 0 } = options;
  checkValue('seed', seed, integer(0, 2 ** 32 - 1), 'simulate()');
  if (typeof nodes === 'number') {
    checkValue('nodes', nodes, integer(0, MAX_NODES), 'simulate()');
  } else {
    checkValue('nodes', nodes, NODES, 'simulate()');
    checkIds(nodes.map((node) => (typeof node === 'string' ? node : node.id)));
  }

  checkRange('latencyMs', latencyMs);
  checkNumber('startSpreadMs', startSpreadMs, 0, Number.MAX_SAFE_INTEGER);

  if (options.bandwidthKbps === undefined) return;
  checkBandwidth('bandwidthKbps', options.bandwidthKbps);
  if (options.engine === 'tabs') {
    throw new RangeError("bandwidthKbps requires engine: 'mesh', because tabs have no network.");
  }
}

function checkIds(ids: readonly string[]): void {
  const twice = ids.find((id, index) => ids.indexOf(id) !== index);
  if (twice !== undefined) {
    throw new RangeError(`nodes must have different ids, got ${twice} twice`);
  }
}

const RULES: Rules<
  Pick<
    SimSettings,
    'browser' | 'cluster' | 'election' | 'engine' | 'jitter' | 'replay' | 'trace'
  > & { started?: unknown }
> = {
  browser: oneOf('chromium', 'webkit'),
  cluster: TEXT,
  election: FUNCTION,
  engine: oneOf('mesh', 'tabs'),
  jitter: BOOLEAN,
  replay: TEXT,
  started: FUNCTION,
  trace: oneOf('events', 'messages'),
};

function oneOf(one: string, other: string): Rule {
  return {
    type: 'string',
    expected: `'${one}' or '${other}'`,
    isMet: (value) => value === one || value === other,
  };
}

const NODES: Rule = {
  expected: 'a number, or an array of ids and of { id }',
  isMet: (value) =>
    Array.isArray(value) && value.every((node) => typeof (node?.id ?? node) === 'string'),
};

/** More nodes than any cluster that the protocol is meant for. */
const MAX_NODES = 1_000;
