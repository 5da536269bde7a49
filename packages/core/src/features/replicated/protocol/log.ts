// The log of recent calls, from which a fork that loses a merge is replayed (R13).
//
// It is split into chunks so that a step copies and compares only the last one, a caller is spelled out
// once per chunk, and a newcomer can start with the last chunk and fetch the others later.
import { equalityDeep } from 'lib0/function';
import { sizeOf } from '../value/json.ts';
import type { Caller, Chunk, Log, LoggedCall, Snapshot } from './snapshot.ts';

export const EMPTY_LOG: Log = { first: 0, last: 0, chunks: {} };

export function appendToLog(log: Log, call: LoggedCall): Log {
  const current = log.chunks[log.last];
  const open = current && !isFull(current) ? current : null;
  const last = open ? log.last : log.last + 1;
  const { callers, calls } = open ?? { callers: [], calls: [] };
  const known = callers.findIndex((caller) => isSameCaller(caller, call.from));
  const chunk = {
    callers: known < 0 ? [...callers, call.from] : callers,
    calls: [...calls, { ...call, from: known < 0 ? callers.length : known }],
  };
  const first = Math.max(log.first, 1, last - MAX_LOG_CHUNKS + 1);
  let next = dropOldChunks({ first, last, chunks: { ...log.chunks, [last]: chunk } });
  while (next.first < last && sizeOf(next) > MAX_LOG_BYTES)
    next = dropOldChunks({ ...next, first: next.first + 1 });
  return next;
}

/**
 * A coordinator that lacks a chunk cannot delete it with a patch, so every replica does this itself.
 * Returns the same object if there is nothing to drop.
 */
export function dropOldChunks(log: Log): Log {
  const entries = Object.entries(log.chunks);
  const kept = entries.filter(([number]) => Number(number) >= log.first);
  return kept.length === entries.length ? log : { ...log, chunks: Object.fromEntries(kept) };
}

/** The calls since the newest missing chunk, oldest first. */
export function callsOf(log: Log): LoggedCall[] {
  const calls: LoggedCall[] = [];
  const start = Math.max(log.first, (missingChunkOf(log) ?? 0) + 1);
  for (let number = start; number <= log.last; number += 1) {
    const { callers = [], calls: entries = [] } = log.chunks[number] ?? {};
    for (const entry of entries) calls.push({ ...entry, from: callers[entry.from] as Caller });
  }
  return calls;
}

/** The number of the newest chunk that the log should have, but lacks. */
export function missingChunkOf({ first, last, chunks }: Log): number | undefined {
  for (let number = last; number >= Math.max(first, 1); number -= 1) {
    if (!chunks[number]) return number;
  }
  return undefined;
}

/** Leaves out the chunks that no later delta can touch, so that a newcomer need not wait for them. */
export function withoutFullChunks(snapshot: Snapshot): Snapshot {
  const { log } = snapshot;
  const current = log.chunks[log.last];
  const chunks = current && !isFull(current) ? { [log.last]: current } : {};
  return { ...snapshot, log: { ...log, chunks } };
}

/** Puts back a chunk that {@link withoutFullChunks} left out. Returns the same object if it does not belong. */
export function withChunk(snapshot: Snapshot, number: number, chunk: Chunk): Snapshot {
  const { log } = snapshot;
  if (missingChunkOf(log) !== number) return snapshot;
  // Any member can send a chunk, and an oversized snapshot could be neither sent nor saved (R18).
  if (!isFull(chunk) || sizeOf(log) + sizeOf(chunk) > MAX_LOG_BYTES) return snapshot;
  return { ...snapshot, log: { ...log, chunks: { ...log.chunks, [number]: chunk } } };
}

export function isFull(chunk: Chunk): boolean {
  return chunk.calls.length >= CHUNK_CALLS || sizeOf(chunk) >= CHUNK_BYTES;
}

export const previousIdOf = ({ id, previousId = id - 1 }: LoggedCall): number => previousId;

function isSameCaller(a: Caller, b: Caller): boolean {
  return a === b || (a.instance === b.instance && equalityDeep(a, b));
}

const CHUNK_CALLS = 64;
export const CHUNK_BYTES = 16 * 1024;
export const MAX_LOG_CHUNKS = 33;
const MAX_LOG_BYTES = 4 * 1024 * 1024;
