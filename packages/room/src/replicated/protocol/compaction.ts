// Keeps inputs and old patches as text. Parsed, they would hold a second copy of all that calls have
// added to the value, and all that they have removed (R42).
//
// Each function returns the same object if nothing changes, because a diff skips only what two
// snapshots share by identity.
import type { Json } from '../value/json.ts';
import { compact } from '../value/json-text.ts';
import type { BatchedCall, Delta } from './messages.ts';
import type { Chunk, Invocation, Snapshot } from './snapshot.ts';

export function compactCall<Call extends Invocation>(call: Call): Call {
  return call.input === undefined ? call : withField(call, 'input', compact(call.input));
}

export function compactChunk(chunk: Chunk): Chunk {
  return withField(chunk, 'calls', mapItems(chunk.calls, compactCall));
}

export function compactLog(snapshot: Snapshot): Snapshot {
  const { log } = snapshot;
  const entries = Object.entries(log.chunks);
  const compacted = entries.map(([number, chunk]) => [number, compactChunk(chunk)] as const);
  if (compacted.every(([number, chunk]) => chunk === log.chunks[number])) return snapshot;
  return { ...snapshot, log: { ...log, chunks: Object.fromEntries(compacted) } };
}

/** Call this before the delta is applied, so that the log shares each text with it. */
export function compactBatch(delta: Delta): Delta {
  const { batch } = delta;
  if (!batch) return delta;

  const calls = mapItems(batch.calls, (call): BatchedCall => {
    const [from, name, fingerprint, input] = call;
    const text = input === undefined ? input : compact(input);
    return text === input ? call : [from, name, fingerprint, text as Json];
  });
  return withField(delta, 'batch', withField(batch, 'calls', calls));
}

/** Call this after the delta is applied, so that the value shares its new parts with the sender's. */
export function compactPatch(delta: Delta): Delta {
  const compacted = COMPACTED.get(delta) ?? withField(delta, 'patch', compact(delta.patch));
  if (compacted !== delta) COMPACTED.set(delta, compacted);
  return compacted;
}

function withField<T extends object>(object: T, key: keyof T, value: unknown): T {
  return object[key] === value ? object : { ...object, [key]: value };
}

function mapItems<T>(items: readonly T[], convert: (item: T) => T): readonly T[] {
  const converted = items.map(convert);
  return converted.every((item, at) => item === items[at]) ? items : converted;
}

/** A coordinator and its own acceptor each keep the same deltas, and should share their texts. */
const COMPACTED = new WeakMap<Delta, Delta>();
