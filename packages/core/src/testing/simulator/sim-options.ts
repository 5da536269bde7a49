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
import type { Strategy } from '../../machine/election/strategy.ts';
import type { Quorum } from '../../mesh/quorum.ts';
import { checkNumber, checkRange } from './check-range.ts';
import type { SimNodeOptions } from './sim-node.ts';

/** Options of {@link simulate}; what is not named here goes to every node as in `join()`. */
export interface SimSettings extends SimNodeOptions {
  /** A whole number from 0: equal seeds and equal calls give equal runs, to the byte. */
  readonly seed: number;
  /** How many nodes (`n1`, `n2`, …), or which. @defaultValue 3 */
  readonly nodes?: number | readonly (string | ({ readonly id: string } & SimNodeOptions))[];
  /**
   * `mesh`: computers with a network between them. `tabs`: the tabs of one browser, as `join()` of
   * `@doyen/core/tabs` has them. @defaultValue `'mesh'`
   */
  readonly engine?: 'mesh' | 'tabs';
  /** Of tabs: WebKit tells late of stolen locks. @defaultValue `'chromium'` */
  readonly browser?: 'chromium' | 'webkit';
  /** Makes the election of one node. @defaultValue `() => oldestNode()` */
  readonly election?: () => Strategy | Quorum;
  /** Shortest and longest time of a message on its way. @defaultValue `[5, 30]`, of tabs `[1, 4]` */
  readonly latencyMs?: readonly [number, number];
  /** Nodes start at random within so many milliseconds. @defaultValue 0: all at once */
  readonly startSpreadMs?: number;
  /** @defaultValue `'sim'` */
  readonly cluster?: string;
  /**
   * Whether nodes draw at random when they time what they do. Without it, times can be computed in
   * the head, and do not hang on how often something is drawn. @defaultValue true
   */
  readonly jitter?: boolean;
  /** `messages`: the trace also has a line for each message that arrives. @defaultValue `'events'` */
  readonly trace?: 'events' | 'messages';
  /** Command that repeats the run, for error messages. @defaultValue says what the seed is */
  readonly replay?: string;
}

/** The options that go to every node. */
export function nodeOptionsOf(
  options: SimSettings & { readonly started?: unknown },
): SimNodeOptions {
  const {
    seed: _seed,
    engine: _engine,
    browser: _browser,
    nodes: _nodes,
    latencyMs: _latencyMs,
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

/** Leaves out the options of nodes, which are checked when nodes start. @throws TypeError or RangeError. */
export function checkSimulateOptions(options: SimSettings): void {
  if (typeof options !== 'object' || options === null)
    throw new TypeError(`options must be an object, got ${formatValue(options)}`);
  for (const [name, rule] of Object.entries<Rule>(RULES)) {
    const value: unknown = Reflect.get(options, name);
    if (value !== undefined) checkValue(name, value, rule, 'simulate()');
  }
  const { seed, nodes = 3, latencyMs = [0, 0], startSpreadMs = 0 } = options;
  checkValue('seed', seed, integer(0, 2 ** 32 - 1), 'simulate()');
  if (typeof nodes === 'number') checkValue('nodes', nodes, integer(0, MAX_NODES), 'simulate()');
  else {
    checkValue('nodes', nodes, NODES, 'simulate()');
    checkIds(nodes.map((node) => (typeof node === 'string' ? node : node.id)));
  }
  checkRange('latencyMs', latencyMs);
  checkNumber('startSpreadMs', startSpreadMs, 0, Number.MAX_SAFE_INTEGER);
}

function checkIds(ids: readonly string[]): void {
  const twice = ids.find((id, index) => ids.indexOf(id) !== index);
  if (twice !== undefined)
    throw new RangeError(`nodes must have different ids, got ${twice} twice`);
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
  return ['string', `'${one}' or '${other}'`, (value) => value === one || value === other];
}

const NODES: Rule = [
  'array',
  'a number, or an array of ids and of { id }',
  (value) => Array.isArray(value) && value.every((node) => typeof (node?.id ?? node) === 'string'),
];

/** More nodes than any cluster that the protocol is meant for. */
const MAX_NODES = 1_000;
