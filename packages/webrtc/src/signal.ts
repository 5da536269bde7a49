import * as v from 'valibot';

/** The maximum number of candidates per signal. Larger batches are split. */
export const MAX_CANDIDATES = 16;

const VERSION = 1;
/** Node and instance ids are at most 128 bytes. */
const MAX_NAME_LENGTH = 128;
/** The server's limit for a signal's `data`. */
const MAX_SIGNAL_LENGTH = 12 * 1024;
/** A data-only description is about 600 characters, or a few thousand with candidates. */
const MAX_SDP_LENGTH = 8 * 1024;
const MAX_CANDIDATE_LENGTH = 512;

// RFC 8839 §5.1: foundation, component, transport, priority, address, port, type, extensions.
const CANDIDATE =
  /^candidate:[\w+/]{1,32} [12] (?:udp|tcp) \d{1,10} [\w.:%-]{1,255} \d{1,5} typ (?:host|srflx|prflx|relay)(?: [\x21-\x7e]+)*$/i;

/** A node or instance id. */
export const name = v.pipe(v.string(), v.maxLength(MAX_NAME_LENGTH), v.nonEmpty());

/** Links only ever negotiate a single data section. */
const sdp = v.pipe(
  v.string(),
  v.maxLength(MAX_SDP_LENGTH),
  v.check(
    (value) => value.startsWith('v=0\r\n') && String(value.match(/^m=\w+/gm)) === 'm=application',
  ),
);

const line = v.pipe(
  v.string(),
  v.maxLength(MAX_CANDIDATE_LENGTH),
  // node-datachannel emits whole SDP lines. Rejecting them would lose its STUN and TURN addresses.
  v.transform((value) => value.replace(/^a=/, '')),
  v.regex(CANDIDATE),
);
// Browsers reject a candidate that has neither `sdpMid` nor `sdpMLineIndex`.
const candidate = v.union([
  v.object({
    candidate: line,
    sdpMid: v.pipe(v.string(), v.maxLength(16)),
    sdpMLineIndex: v.nullish(v.literal<number>(0)),
  }),
  v.object({ candidate: line, sdpMLineIndex: v.literal<number>(0), sdpMid: v.optional(v.null()) }),
]);
/** An ICE candidate in the browser's JSON format. */
export type Candidate = Readonly<v.InferOutput<typeof candidate>>;

export const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const header = { attempt: count, from: name, to: name, seq: count };

const signal = v.variant('kind', [
  v.object({ kind: v.literal('offer'), ...header, sdp }),
  v.object({ kind: v.literal('answer'), ...header, sdp }),
  v.object({
    kind: v.literal('ice'),
    ...header,
    candidates: v.pipe(v.array(candidate), v.maxLength(MAX_CANDIDATES), v.readonly()),
  }),
  // Sent by the answering end to request an offer. `seen` is the last one that it has handled, or
  // 0.
  v.object({ kind: v.literal('call'), ...header, seen: v.optional(count) }),
]);

/**
 * A link negotiation message. `attempt` increases with each attempt, `from` and `to` are instance
 * ids, and `seq` numbers one sender's signals within an attempt.
 */
export type Signal = Readonly<v.InferOutput<typeof signal>>;

const envelope = v.pipe(
  v.string(),
  v.maxLength(MAX_SIGNAL_LENGTH),
  v.parseJson(),
  v.check((value) => Object(value).v === VERSION),
);

export function encodeSignal(message: Signal): string {
  return JSON.stringify({ v: VERSION, ...message });
}

/**
 * Parses a signal, or returns `null` if it is invalid. Validation is strict because simple-peer
 * destroys a working connection on unexpected input.
 */
export function parseSignal(data: unknown): Signal | null {
  return parse(signal, parse(envelope, data));
}

export function parseCandidate(value: unknown): Candidate | null {
  return parse(candidate, value);
}

function parse<T>(schema: v.GenericSchema<unknown, T>, value: unknown): T | null {
  const result = v.safeParse(schema, value, { abortEarly: true });
  return result.success ? result.output : null;
}
