import {
  ANYTHING,
  BOOLEAN,
  byteLength,
  checkParts,
  checkRequired,
  FUNCTION,
  hasMethods,
  integer,
  isName,
  NAME,
  type Rules,
  SIGNAL,
  withMethods,
} from '../base/validation.ts';
import { oldestNode, type Strategy } from '../machine/election/strategy.ts';
import type { Detection } from '../machine/options.ts';
import { plainMeta } from '../node/meta.ts';
import { checkPreferVisible } from '../node/prefer-visible.ts';
import type { Store } from '../store/store.ts';
import type { Transport } from '../transport/transport.ts';
import type { Quorum } from './quorum.ts';

/** Options of `join()`. */
export interface JoinOptions {
  /** Name of the cluster: 1 to 128 bytes of UTF-8 without control characters. */
  readonly cluster: string;
  /** How this node reaches others, for example `memory()`. One transport serves one node. */
  readonly transport: Transport;
  /**
   * Who leads. All nodes of a cluster must name the same election: a node with another one is no member,
   * and gets a `fault` event with the code `election-mismatch`.
   * @defaultValue `oldestNode()`
   */
  readonly election?: Strategy | Quorum;
  /** How soon silence counts. @defaultValue {@link DEFAULTS}`.detection` */
  readonly detection?: Partial<Detection>;
  /** Id of this node; the same form as `cluster`. @defaultValue random */
  readonly id?: string;
  /**
   * When this node started, in wall-clock milliseconds, for `oldestNode()`; 0 = youngest.
   * @defaultValue the time of `join()`
   */
  readonly startedAt?: number;
  /** What this node says of itself to the others: JSON, 1 KiB at most. */
  readonly meta?: unknown;
  /**
   * Gives the epoch to start above, so that a cluster that restarts as a whole is not stale to the
   * resources that it guards. Awaited for 5 s before this node leads; when it fails, the node never
   * leads, and says so in a `fault` event with the code `min-epoch-failed`.
   */
  readonly minEpoch?: (options: { readonly signal: AbortSignal }) => Promise<number>;
  /**
   * What this node remembers across its restarts: with `quorum()` its vote, without which it only
   * observes; else the highest epoch, to start above it. Needs an `id`.
   */
  readonly store?: Store;
  /**
   * How long a starting node waits for others before it leads alone, in milliseconds, unless
   * discovery answers sooner. @defaultValue 3000
   */
  readonly joinGraceMs?: number;
  /**
   * `false`: this node never leads, as after `leadership.setCandidacy(false)`: for a page whose
   * worker holds the resource. With `quorum()` it may lead for a moment, to hand over at once, when
   * it alone of the voters knows the newest state. @defaultValue true
   */
  readonly candidate?: boolean;
  /**
   * A leader whose page has been hidden for `afterMs` hands the lead to a member that has been
   * visible for as long, as `transfer()` does. Each leader goes by its own option; a handover that
   * fails is tried again after 30 s. @defaultValue the lead stays where it is
   */
  readonly preferVisible?: { readonly afterMs: number };
  /** An abort before `join()` has resolved makes it reject with the reason; later, the node leaves. */
  readonly signal?: AbortSignal;
}

/** The defaults of {@link JoinOptions}; all in milliseconds. Frozen. */
export const DEFAULTS: {
  readonly detection: Detection;
  readonly joinGraceMs: number;
} = /* @__PURE__ */ Object.freeze({
  detection: /* @__PURE__ */ Object.freeze({
    heartbeatIntervalMs: 1000,
    suspicionMs: 20_000,
    minLeaderSuspicionMs: 2000,
  }),
  joinGraceMs: 3000,
});

/** Options with every default filled in. */
export interface ResolvedOptions extends JoinOptions {
  readonly election: Strategy | Quorum;
  readonly detection: Detection;
  readonly joinGraceMs: number;
  readonly candidate: boolean;
  /** This node may not lead until `recover()` has found the epoch to start above. */
  readonly isMinEpochPending: boolean;
  /** Whether this node has a store for its vote. */
  readonly hasStore?: boolean;
}

/**
 * Checks options, and fills in the defaults.
 * @throws TypeError or RangeError that names the option, what was expected, and what came.
 */
export function resolveOptions(options: JoinOptions): ResolvedOptions {
  checkRequired(RULES, options, ['cluster', 'transport'], 'join()');
  const given = defined(options);
  checkPreferVisible(given.preferVisible);
  if (given.store && given.id === undefined) {
    throw new TypeError('join(): store requires a stable id, because records are stored per id.');
  }
  const { election = oldestNode(), minEpoch, store } = given;
  const hasStore = store !== undefined;
  return {
    candidate: true,
    joinGraceMs: DEFAULTS.joinGraceMs,
    ...given,
    election,
    detection: resolveDetection(given.detection),
    meta: plainMeta(given.meta),
    hasStore,
    isMinEpochPending: minEpoch !== undefined || (hasStore && !('elect' in election)),
  };
}

function resolveDetection(given: Partial<Detection> = {}): Detection {
  checkParts('detection', DETECTION_RULES, given, [], 'join()');
  const defaults = DEFAULTS.detection;
  const { suspicionMs = defaults.suspicionMs } = given;
  const minLeaderSuspicionMs = Math.min(defaults.minLeaderSuspicionMs, suspicionMs);
  const detection = { ...defaults, minLeaderSuspicionMs, ...defined(given) };
  checkOrder(detection, 'heartbeatIntervalMs', 'minLeaderSuspicionMs');
  checkOrder(detection, 'minLeaderSuspicionMs', 'suspicionMs');
  return detection;
}

/** Options that are `undefined` count as not given. */
function defined<Options extends object>(options: Options): Options {
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as Options;
}

/** The name tells nodes with other rules apart, so it must be there, and fit into a hello. */
function isElection(value: unknown): boolean {
  const { name } = Object(value);
  const isRule = hasMethods(value, 'compare') || hasMethods(value, 'elect');
  return isRule && isName(name) && byteLength(name) <= MAX_RULE_NAME_BYTES;
}

function checkOrder(detection: Detection, low: keyof Detection, high: keyof Detection): void {
  if (detection[low] <= detection[high]) return;
  throw new RangeError(
    `join(): detection.${low} must be at most detection.${high} (${detection[high]}), got ${detection[low]}`,
  );
}

const RULES: Rules<JoinOptions> = {
  cluster: NAME,
  transport: /* @__PURE__ */ withMethods('start', 'send', 'close'),
  election: ['rule', 'quorum(), or a strategy: { name of 1 to 64 bytes, compare }', isElection],
  detection: ANYTHING,
  id: NAME,
  startedAt: /* @__PURE__ */ integer(0),
  meta: ANYTHING,
  minEpoch: FUNCTION,
  store: /* @__PURE__ */ withMethods('read', 'write'),
  joinGraceMs: /* @__PURE__ */ integer(0),
  candidate: BOOLEAN,
  preferVisible: ANYTHING,
  signal: SIGNAL,
};

const DETECTION_RULES: Rules<Detection> = {
  heartbeatIntervalMs: /* @__PURE__ */ integer(1),
  suspicionMs: /* @__PURE__ */ integer(1),
  minLeaderSuspicionMs: /* @__PURE__ */ integer(1),
};

const MAX_RULE_NAME_BYTES = 64;
