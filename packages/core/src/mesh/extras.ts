import { oldestNode } from '../machine/election/strategy.ts';
import type { Detection } from '../machine/options.ts';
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
} from '../option-check.ts';
import { learnFloor } from '../runtime/floor.ts';
import { plainMeta } from '../runtime/meta.ts';
import type { DoyenNode } from '../runtime/node.ts';
import { checkPreferVisible, preferVisible } from '../runtime/prefer-visible.ts';
import { uid } from '../runtime/uid.ts';
import type { Driver } from './driver.ts';
import { KeptEpoch } from './kept-epoch.ts';
import type { MeshEngine } from './mesh-engine.ts';
import { DEFAULTS, type JoinOptions, type ResolvedOptions, withDefaults } from './options.ts';
import { StoredRecord } from './stored-record.ts';
import { VoterStorage } from './voter-storage.ts';

/**
 * Checks options, and fills in the defaults.
 * @throws TypeError or RangeError that names the option, what was expected, and what came.
 */
export function resolveOptions(options: JoinOptions): ResolvedOptions {
  checkRequired(RULES, options, ['cluster', 'transport']);
  const given = defined(options);
  checkPreferVisible(given.preferVisible);
  if (given.store && given.id === undefined) {
    throw new TypeError('id must be given with a store, which remembers for one id');
  }
  const { election = oldestNode(), floor, store } = given;
  const hasStore = store !== undefined;
  return withDefaults({
    ...given,
    election,
    detection: resolveDetection(given.detection),
    meta: plainMeta(given.meta),
    hasStore,
    floorPending: floor !== undefined || (hasStore && !('elect' in election)),
  });
}

function resolveDetection(given: Partial<Detection> = {}): Detection {
  checkParts('detection', DETECTION_RULES, given);
  const defaults = DEFAULTS.detection;
  const { suspicionMs = defaults.suspicionMs } = given;
  const leaderSuspicionMinMs = Math.min(defaults.leaderSuspicionMinMs, suspicionMs);
  const detection = { ...defaults, leaderSuspicionMinMs, ...defined(given) };
  checkOrder(detection, 'heartbeatIntervalMs', 'leaderSuspicionMinMs');
  checkOrder(detection, 'leaderSuspicionMinMs', 'suspicionMs');
  return detection;
}

/** Options that are `undefined` count as not given. */
function defined<Options extends object>(options: Options): Options {
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as Options;
}

/** Gives a node what its less common options ask for: `store`, `floor` and `preferVisible`. */
export function addExtras(options: ResolvedOptions, node: DoyenNode, engine: MeshEngine): void {
  const { cluster, election, floor, preferVisible: wish, store } = options;
  const epochs: Promise<number>[] = [];
  if (wish) preferVisible(node, wish);
  if (floor) epochs.push(learnFloor(floor, { host: engine.host, signal: engine.lifetime.signal }));
  if (store) {
    const record = new StoredRecord({ store, key: `${cluster}\n${node.id}`, host: engine.host });
    if ('elect' in election) keepVotes(engine, new VoterStorage(engine, record));
    else epochs.push(keepEpoch(node, new KeptEpoch(record, engine)));
  }
  if (epochs.length > 0) void leadAbove(epochs, node, engine);
}

function keepVotes(engine: MeshEngine, storage: VoterStorage): void {
  engine.store = (effect) => void storage.write(effect);
  // Drawn in the same task as the instance: a simulation without jitter gives only equal numbers later.
  void storage.restore(uid(engine.host));
}

/** Stores each epoch that the node hears of; gives the one that was stored before. */
function keepEpoch({ leadership }: DoyenNode, kept: KeptEpoch): Promise<number> {
  leadership.addEventListener('change', ({ epoch }) => void kept.raise(epoch));
  return kept.read();
}

/** Lets the node lead once all `epochs` are known, above the highest. */
async function leadAbove(
  epochs: readonly Promise<number>[],
  node: DoyenNode,
  driver: Driver,
): Promise<void> {
  try {
    const known = await Promise.all(epochs);
    driver.input((machine) => {
      const believed = known.filter((epoch) => {
        return epoch === 0 || machine.believes(epoch, 'this node does not start above it');
      });
      machine.election.setFloor(Math.max(0, ...believed));
    });
  } catch (error) {
    if (!node.isOver) driver.fault('floor-failed', `this node cannot lead: ${String(error)}`);
  }
}

/** The name tells nodes with other rules apart, so it must be there, and fit into a hello. */
function isElection(value: unknown): boolean {
  const { name } = Object(value);
  const isRule = hasMethods(value, 'compare') || hasMethods(value, 'elect');
  return isRule && isName(name) && byteLength(name) <= RULE_NAME_BYTES_MAX;
}

function checkOrder(detection: Detection, low: keyof Detection, high: keyof Detection): void {
  if (detection[low] <= detection[high]) return;
  throw new RangeError(
    `detection.${low} must be at most detection.${high} (${detection[high]}), got ${detection[low]}`,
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
  floor: FUNCTION,
  store: /* @__PURE__ */ withMethods('read', 'write'),
  joinGraceMs: /* @__PURE__ */ integer(0),
  candidate: BOOLEAN,
  preferVisible: ANYTHING,
  signal: SIGNAL,
};

const DETECTION_RULES: Rules<Detection> = {
  heartbeatIntervalMs: /* @__PURE__ */ integer(1),
  suspicionMs: /* @__PURE__ */ integer(1),
  leaderSuspicionMinMs: /* @__PURE__ */ integer(1),
};

const RULE_NAME_BYTES_MAX = 64;
