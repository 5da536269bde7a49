// What a room's server keeps from a page with a login: the other users' calls and results (D29a).
//
// Such a page replays only its own user's calls. The others' inputs would show a newcomer every
// value that has been deleted. Blanks keep each call's size, because every replica decides by size
// where a chunk ends. A field that marked them would not do, because older pages refuse it.
import { FINGERPRINT_LENGTH, NO_CHANGE } from '../value/fingerprint.ts';
import { type Json, sizeOf } from '../value/json.ts';
import type { Environment } from './environment.ts';
import { MAX_TEXT_LENGTH } from './schema.ts';
import type { CallerRecord, Chunk, LoggedCall, Snapshot } from './snapshot.ts';
import { belongsTo, prefixIn } from './users.ts';

type Trust = Pick<Environment, 'self' | 'isServer' | 'trusts'>;

/** Returns the chunk as this member may send it to `recipient`. */
export function chunkFor(recipient: string, chunk: Chunk, env: Trust): Chunk {
  if (!withholdsFrom(recipient, env)) return chunk;

  const isOwn = chunk.callers.map(({ user }) => belongsTo(recipient, user));
  return { ...chunk, calls: chunk.calls.map((call) => (isOwn[call.from] ? call : withhold(call))) };
}

/** Returns the snapshot as this member may send it to `recipient`. */
export function snapshotFor(recipient: string, snapshot: Snapshot, env: Trust): Snapshot {
  if (!withholdsFrom(recipient, env)) return snapshot;

  const { log } = snapshot;
  const entries = Object.entries(log.chunks);
  const chunks = entries.map(([number, chunk]) => [number, chunkFor(recipient, chunk, env)]);
  // A result stays until its caller's next call, and is often what an action has just removed.
  const callers = snapshot.callers.map((record) =>
    prefixIn(record.instance) === prefixIn(recipient) ? record : withholdOutcomes(record),
  );
  return { ...snapshot, callers, log: { ...log, chunks: Object.fromEntries(chunks) } };
}

/** Whether a call is a blank. Its replay would fail, and make the real call seem a duplicate. */
export const isWithheld = ({ name }: LoggedCall): boolean => /^ +$/.test(name);

export const withholdsFrom = (recipient: string, env: Trust): boolean =>
  env.isServer(env.self) && !env.trusts(recipient);

function withhold(call: LoggedCall<number>): LoggedCall<number> {
  const { name, input, error, fingerprint } = call;
  // A longer blank would make the snapshot invalid. Only an invented action has such a name.
  const isNameShort = sizeOf(name) - QUOTES_BYTES <= MAX_TEXT_LENGTH;
  return {
    ...call,
    ...(isNameShort && { name: blankOf(name) as string }),
    ...(input !== undefined && { input: blankOf(input) }),
    ...(error !== undefined && { error: blankOf(error) }),
    // This hashes the values that the call replaced, and a phone number is quickly guessed.
    ...(fingerprint && fingerprint !== NO_CHANGE && { fingerprint: BLANK_FINGERPRINT }),
  };
}

function withholdOutcomes(record: CallerRecord): CallerRecord {
  if (record.outcomes.length === 0) return record;

  const outcomes = record.outcomes.map(({ id, result, error }) => ({
    id,
    ...(result !== undefined && { result: blankOf(result) }),
    ...(error !== undefined && { error: blankOf(error) }),
  }));
  return { ...record, outcomes };
}

function blankOf(value: Json): Json {
  const length = sizeOf(value) - QUOTES_BYTES;
  return length < 0 ? 0 : ' '.repeat(length);
}

const QUOTES_BYTES = 2;
const BLANK_FINGERPRINT = '_'.repeat(FINGERPRINT_LENGTH);
