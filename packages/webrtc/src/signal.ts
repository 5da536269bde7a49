import { count, parseJson, read } from '@doyen/signaling/schema';
import * as v from 'valibot';

/** Most candidates in one signal; an end sends more of them in several signals. */
export const MAX_CANDIDATES = 16;

const VERSION = 1;
/** Ids of nodes and instances have at most 128 bytes. */
const MAX_NAME_LENGTH = 128;
/** The server takes 12 KiB of data in a signal. */
const MAX_SIGNAL_LENGTH = 12 * 1024;
/** A description of one data section has some 600 characters, with its candidates a few thousand. */
const MAX_SDP_LENGTH = 8 * 1024;
const MAX_CANDIDATE_LENGTH = 512;

// RFC 8839 §5.1: foundation, component, transport, priority, address, port, type, extensions.
const CANDIDATE =
  /^candidate:[\w+/]{1,32} [12] (?:udp|tcp) \d{1,10} [\w.:%-]{1,255} \d{1,5} typ (?:host|srflx|prflx|relay)(?: [\x21-\x7e]+)*$/i;

/** Names an instance or a node. */
export const name = v.pipe(v.string(), v.maxLength(MAX_NAME_LENGTH), v.nonEmpty());

/** One data section, nothing else: all that a link ever negotiates. */
const sdp = v.pipe(
  v.string(),
  v.maxLength(MAX_SDP_LENGTH),
  v.check(
    (value) => value.startsWith('v=0\r\n') && String(value.match(/^m=\w+/gm)) === 'm=application',
  ),
);

const line = v.pipe(v.string(), v.maxLength(MAX_CANDIDATE_LENGTH), v.regex(CANDIDATE));
// A browser refuses a candidate that names its section neither by id nor by number.
const candidate = v.union([
  v.object({
    candidate: line,
    sdpMid: v.pipe(v.string(), v.maxLength(16)),
    sdpMLineIndex: v.nullish(v.literal<number>(0)),
  }),
  v.object({ candidate: line, sdpMLineIndex: v.literal<number>(0), sdpMid: v.optional(v.null()) }),
]);
/** One ICE candidate, as browsers write it. */
export type Candidate = Readonly<v.InferOutput<typeof candidate>>;

const header = { attempt: count, from: name, to: name, seq: count };

const signal = v.variant('kind', [
  v.object({ kind: v.literal('offer'), ...header, sdp }),
  v.object({ kind: v.literal('answer'), ...header, sdp }),
  v.object({
    kind: v.literal('ice'),
    ...header,
    candidates: v.pipe(v.array(candidate), v.maxLength(MAX_CANDIDATES), v.readonly()),
  }),
  // "I have no link to you": the end that does not offer asks the other to.
  v.object({ kind: v.literal('call'), ...header }),
]);

/**
 * Two ends send each other signals over the signaling server to make one link. `attempt` is greater in each
 * later try of an end, `from` and `to` are instances, and `seq` counts the signals of one sender within a try.
 */
export type Signal = Readonly<v.InferOutput<typeof signal>>;

export function encodeSignal(message: Signal): string {
  return JSON.stringify({ v: VERSION, ...message });
}

/**
 * The signal in `data`, copied field by field, or null when it is none. simple-peer destroys a
 * working connection on input that it does not understand, so what passes here is well formed to
 * the letter.
 */
export function parseSignal(data: unknown): Signal | null {
  if (typeof data !== 'string' || data.length > MAX_SIGNAL_LENGTH) return null;
  const value = parseJson(data);
  return Object(value).v === VERSION ? (read(signal, value) ?? null) : null;
}

/** The candidate in `value`, or null. */
export function parseCandidate(value: unknown): Candidate | null {
  return read(candidate, value) ?? null;
}
