import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';

/** The messages that participants of a room exchange. */
export type RoomMessage =
  /** Describes the sender's document. A receiver with a different digest may reply with `ask`. */
  | {
      readonly type: 'summary';
      /** Asks the receiver to reply with its own summary. */
      readonly wantsAnswer: boolean;
      /** The number of participants that the sender knows, including itself. */
      readonly participants: number;
      /** The number of local changes that the sender has made. */
      readonly changes: number;
      readonly digest: number;
    }
  /** Requests everything beyond `stateVector`. If `isMutual`, the receiver sends an `ask` back. */
  | { readonly type: 'ask'; readonly isMutual: boolean; readonly stateVector: Uint8Array }
  /** Answers `ask`. A receiver that reaches `stateVector` has all of the sender's changes. */
  | {
      readonly type: 'state';
      readonly changes: number;
      readonly stateVector: Uint8Array;
      readonly update: Uint8Array;
    }
  /** An incremental update. It includes `count` of the sender's changes, ending at `changes`. */
  | {
      readonly type: 'update';
      readonly changes: number;
      readonly count: number;
      readonly update: Uint8Array;
    }
  /** The sender's own awareness state, as an update for exactly one client. */
  | { readonly type: 'presence'; readonly update: Uint8Array }
  /** Asks the receiver to renew its awareness state and send it back. */
  | { readonly type: 'renew' }
  /**
   * The sender is not connected to the room. As a reply, it carries the session of the message that
   * it answers.
   */
  | { readonly type: 'bye' }
  /** What the endpoint of `autosave()` has stored, as an encoded Yjs snapshot. */
  | { readonly type: 'receipt'; readonly snapshot: Uint8Array };

/** Encodes a message. `session` is the random ID that the sender picks each time it connects. */
export function encodeMessage(message: RoomMessage, session: number): Uint8Array {
  return encoding.encode((encoder) => {
    encoding.writeUint8(encoder, TYPES.indexOf(message.type));
    encoding.writeUint32(encoder, session);

    switch (message.type) {
      case 'summary':
        encoding.writeUint8(encoder, message.wantsAnswer ? 1 : 0);
        encoding.writeVarUint(encoder, message.participants);
        encoding.writeVarUint(encoder, message.changes);
        encoding.writeUint32(encoder, message.digest);
        break;
      case 'ask':
        encoding.writeUint8(encoder, message.isMutual ? 1 : 0);
        encoding.writeUint8Array(encoder, message.stateVector);
        break;
      case 'state':
        encoding.writeVarUint(encoder, message.changes);
        encoding.writeVarUint8Array(encoder, message.stateVector);
        encoding.writeUint8Array(encoder, message.update);
        break;
      case 'update':
        encoding.writeVarUint(encoder, message.changes);
        encoding.writeVarUint(encoder, message.count);
        encoding.writeUint8Array(encoder, message.update);
        break;
      case 'presence':
        encoding.writeUint8Array(encoder, message.update);
        break;
      case 'receipt':
        encoding.writeUint8Array(encoder, message.snapshot);
        break;
    }
  });
}

/**
 * Decodes a message. Callers report failures as `malformed` faults (Y5).
 *
 * @throws Error unless the bytes are exactly one valid message.
 */
export function decodeMessage(bytes: Uint8Array): {
  readonly session: number;
  readonly message: RoomMessage;
} {
  const decoder = decoding.createDecoder(bytes);
  const type = TYPES[decoding.readUint8(decoder)];
  if (type === undefined) throw new Error('unknown message type');
  const session = decoding.readUint32(decoder);
  const message = read(type, decoder);
  if (decoding.hasContent(decoder)) throw new Error(`${type}: unexpected trailing bytes`);
  return { session, message };
}

/** Whether this is a whole header with a type that only a later release knows (Y5). */
export function hasUnknownType(bytes: Uint8Array): boolean {
  return bytes.length >= HEADER_BYTES && (bytes[0] as number) >= TYPES.length;
}

/** Prefixes an encoded message with the name of its room. */
export function encodeEnvelope(room: string, bytes: Uint8Array): Uint8Array {
  const name = new TextEncoder().encode(room);
  const envelope = new Uint8Array(1 + name.length + bytes.length);
  envelope[0] = name.length;
  envelope.set(name, 1);
  envelope.set(bytes, 1 + name.length);
  return envelope;
}

/** Returns `undefined` unless the data starts with the name of a room. */
export function decodeEnvelope(
  data: unknown,
): { readonly room: string; readonly bytes: Uint8Array } | undefined {
  // `instanceof` fails for bytes from another realm, such as those that tabs exchange in jsdom.
  if (!ArrayBuffer.isView(data)) return undefined;
  const envelope = new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  const end = 1 + (envelope[0] ?? 0);
  if (end === 1 || end > envelope.length) return undefined;

  try {
    // A leading byte order mark is kept, or two names would be the same.
    nameDecoder ??= new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
    return { room: nameDecoder.decode(envelope.subarray(1, end)), bytes: envelope.subarray(end) };
  } catch {
    return undefined;
  }
}

function read(type: RoomMessage['type'], decoder: decoding.Decoder): RoomMessage {
  switch (type) {
    case 'summary': {
      const wantsAnswer = readFlag(decoder, type);
      const participants = decoding.readVarUint(decoder);
      const changes = decoding.readVarUint(decoder);
      const digest = decoding.readUint32(decoder);
      return { type, wantsAnswer, participants, changes, digest };
    }
    case 'ask':
      return { type, isMutual: readFlag(decoder, type), stateVector: rest(decoder) };
    case 'state': {
      const changes = decoding.readVarUint(decoder);
      const stateVector = decoding.readVarUint8Array(decoder);
      return { type, changes, stateVector, update: rest(decoder) };
    }
    case 'update': {
      const changes = decoding.readVarUint(decoder);
      const count = decoding.readVarUint(decoder);
      if (count > changes) throw new Error('update: count exceeds the total number of changes');
      return { type, changes, count, update: rest(decoder) };
    }
    case 'presence':
      return { type, update: rest(decoder) };
    case 'receipt':
      return { type, snapshot: rest(decoder) };
    case 'renew':
    case 'bye':
      return { type };
  }
}

function readFlag(decoder: decoding.Decoder, type: RoomMessage['type']): boolean {
  const flag = decoding.readUint8(decoder);
  if (flag > 1) throw new Error(`${type}: unknown flags`);
  return flag === 1;
}

function rest(decoder: decoding.Decoder): Uint8Array {
  return decoding.readTailAsUint8Array(decoder);
}

/** Created on first use, because jsdom has no `TextDecoder`, and importing must not throw there. */
let nameDecoder: TextDecoder | undefined;

/** The type and the session. */
const HEADER_BYTES = 5;

/** The index is the wire value, so never reorder this list. */
const TYPES: readonly RoomMessage['type'][] = [
  'summary',
  'ask',
  'state',
  'update',
  'presence',
  'renew',
  'bye',
  'receipt',
];
