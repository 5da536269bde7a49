import { type Check, isAnything, isBoolean, messageGuard } from '../../../base/schema.ts';
import type { Payload } from './payload.ts';

/** Everything that two members tell each other. A session delivers these once and in order. */
export type Message = Request | Reply | StatusMessage | CatalogMessage | StateMessage;

/** From a caller to the leader. */
export type Request =
  | CallRequest
  /** The reader has asked for this many items of a stream in total. */
  | { type: 'pull'; callId: number; requested: number }
  /** The caller no longer waits for the call. */
  | { type: 'cancel'; callId: number }
  /** A `withLeader()` callback has ended. */
  | { type: 'release'; scopeId: number };

export interface CallRequest extends Attempt {
  type: 'call';
  service: string;
  method: string;
  payload: Payload;
  /** The `withLeader()` scope, or 0. */
  scopeId: number;
  /** An earlier attempt was interrupted, so the caller wants a `started` receipt. */
  isRetry: boolean;
}

/** Identifies one attempt to run a call. */
export interface Attempt {
  /** Unique among one node's calls, and the same for every attempt. */
  callId: number;
  epoch: number;
  /** Numbers the leader's factory runs. A service can open several times within one epoch. */
  activation: number;
}

/** From the leader to a caller. */
export type Reply = Attempt & ReplyBody;

export type ReplyBody =
  /** The method is about to start. */
  | { type: 'started' }
  /** The call has not started, and this activation will never start it. */
  | { type: 'refused' }
  /** The call started, but the service closed before it finished. */
  | { type: 'interrupted' }
  /** The method returned an async iterable. Items follow, then a `result` or an `error`. */
  | { type: 'streaming' }
  | { type: 'item' | 'result' | 'error'; payload: Payload };

/** The status of a service, from the leader to every member. */
export type StatusMessage = StatusBody & {
  service: string;
  epoch: number;
  /** How often the factory has timed out on any leader. Each timeout doubles the deadline. */
  timeouts: number;
};

export type StatusBody =
  | { type: 'opening' }
  | { type: 'opened'; activation: number }
  /** The factory failed, and no other member can take over. The payload is its error. */
  | { type: 'failed'; payload: Payload; isTimeout: boolean }
  /** Ends an activation. Calls that have been neither answered nor interrupted never started. */
  | { type: 'closed'; activation: number; reason: string };

/** The services that the sender defines, each with its number of consecutive factory failures. */
export interface CatalogMessage {
  type: 'catalog';
  services: [name: string, failures: number][];
}

export type StateMessage =
  /** Asks for every value that is newer than these versions, followed by `synced`. */
  | { type: 'sync'; epoch: number; versions: NamedVersion[] }
  /** `isReady`: the sender has had the cluster's values before. */
  | { type: 'synced'; epoch: number; versions: NamedVersion[]; isReady: boolean }
  | ({ type: 'value'; name: string; version: Version; payload: Payload } & Origin)
  /** The leader has finished its recovery and has sent all its values. */
  | { type: 'ready' };

/** The term that a sender was following when it queued a value. */
export interface Origin {
  epoch: number;
  /** The leader's instance, or `''` if there was none. */
  leader: string;
}

/** Orders a state's values. `holder` breaks ties, since a partition can yield two leaders in one epoch. */
export type Version = readonly [epoch: number, count: number, holder: string];
export type NamedVersion = [name: string, version: Version];

/** How many items a generator may run ahead of its reader. */
export const STREAM_WINDOW = 16;
/** Pending calls per node, across all services. Also bounds its open scopes. */
export const MAX_CALLS = 10_000;
/** Services per node, and states per cluster. */
export const MAX_NAMES = 1024;

export const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
const isName: Check = (value) => typeof value === 'string' && value.length <= 128;
const isVersion: Check = (value) =>
  Array.isArray(value) && isCount(value[0]) && isCount(value[1]) && isName(value[2]);
const isNamedList =
  (check: Check): Check =>
  (list) =>
    Array.isArray(list) &&
    list.length <= MAX_NAMES &&
    [...list].every((entry) => Array.isArray(entry) && isName(entry[0]) && check(entry[1]));

const ATTEMPT = { callId: isCount, epoch: isCount, activation: isCount };
const STATUS = { service: isName, epoch: isCount, timeouts: isCount };
/** A payload is checked when it is unpacked. */
const PAYLOAD = { payload: isAnything };

/** Validates remote input. */
export const isMessage = messageGuard<Message>({
  call: {
    ...ATTEMPT,
    ...PAYLOAD,
    service: isName,
    method: isName,
    scopeId: isCount,
    isRetry: isBoolean,
  },
  pull: { callId: isCount, requested: isCount },
  cancel: { callId: isCount },
  release: { scopeId: isCount },
  started: ATTEMPT,
  refused: ATTEMPT,
  interrupted: ATTEMPT,
  streaming: ATTEMPT,
  item: { ...ATTEMPT, ...PAYLOAD },
  result: { ...ATTEMPT, ...PAYLOAD },
  error: { ...ATTEMPT, ...PAYLOAD },
  opening: STATUS,
  opened: { ...STATUS, activation: isCount },
  failed: { ...STATUS, ...PAYLOAD, isTimeout: isBoolean },
  closed: { ...STATUS, activation: isCount, reason: isName },
  catalog: { services: isNamedList(isCount) },
  sync: { epoch: isCount, versions: isNamedList(isVersion) },
  synced: { epoch: isCount, versions: isNamedList(isVersion), isReady: isBoolean },
  value: { ...PAYLOAD, name: isName, version: isVersion, epoch: isCount, leader: isName },
  ready: {},
});
