import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';
import { CONNECTION_FAULT_CODES } from '../common/fault.ts';
import type { ServerState } from '../common/status.ts';

/** The messages that participants exchange on a room's channel. */
export type RoomMessage =
  /** Describes the sender's document. A receiver with a different digest may reply with `ask`. */
  | {
      readonly type: 'summary';
      /** Asks the receiver to reply with its own summary. */
      readonly wantsAnswer: boolean;
      /** The sender has changes that are still unconfirmed. */
      readonly isWaiting: boolean;
      readonly server: ServerState;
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
  /** Awareness states relayed from the server. */
  | { readonly type: 'presences'; readonly update: Uint8Array }
  /** Asks the receiver to renew its awareness state and send it back. */
  | { readonly type: 'renew' }
  /** The server has the receiver's changes up to number `changes`. Valid for session `of` only. */
  | { readonly type: 'confirmed'; readonly of: number; readonly changes: number }
  /** The sender has disconnected or closed the room. */
  | { readonly type: 'bye' }
  /** Asks the leader to retry its server connection now. The sender may have new credentials. */
  | { readonly type: 'reconnect' };

/** Encodes a message. `session` is the random ID that the sender picks each time it connects. */
export function encodeMessage(message: RoomMessage, session: number): Uint8Array {
  return encoding.encode((encoder) => {
    encoding.writeUint8(encoder, TYPES.indexOf(message.type));
    encoding.writeUint32(encoder, session);
    switch (message.type) {
      case 'summary': {
        const { wantsAnswer, isWaiting, server } = message;
        const flags = [wantsAnswer, isWaiting, server.isSynced];
        const bits = flags.reduce((sum, flag, at) => sum | (Number(flag) << at), 0);
        const status = STATUSES.indexOf(server.status) << flags.length;
        encoding.writeUint8(encoder, bits | status | (server.isReadOnly ? READ_ONLY : 0));
        encoding.writeVarUint(encoder, message.participants);
        encoding.writeVarUint(encoder, message.changes);
        encoding.writeUint32(encoder, message.digest);
        if (server.failure) writeFailure(encoder, server.failure);
        break;
      }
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
      case 'presences':
        encoding.writeUint8Array(encoder, message.update);
        break;
      case 'confirmed':
        encoding.writeUint32(encoder, message.of);
        encoding.writeVarUint(encoder, message.changes);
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

function read(type: RoomMessage['type'], decoder: decoding.Decoder): RoomMessage {
  switch (type) {
    case 'summary': {
      const head = decoding.readUint8(decoder);
      const status = STATUSES[(head & ~READ_ONLY) >> 3];
      if (status === undefined) throw new Error('summary: unknown flags');
      const participants = decoding.readVarUint(decoder);
      const changes = decoding.readVarUint(decoder);
      const digest = decoding.readUint32(decoder);
      return {
        type,
        wantsAnswer: (head & 1) !== 0,
        isWaiting: (head & 2) !== 0,
        server: {
          status,
          isSynced: (head & 4) !== 0,
          ...((head & READ_ONLY) !== 0 && { isReadOnly: true }),
          ...(decoding.hasContent(decoder) && { failure: readFailure(decoder) }),
        },
        participants,
        changes,
        digest,
      };
    }
    case 'ask': {
      const flags = decoding.readUint8(decoder);
      if (flags > 1) throw new Error('ask: unknown flags');
      return { type, isMutual: flags === 1, stateVector: rest(decoder) };
    }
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
    case 'presences':
      return { type, update: rest(decoder) };
    case 'confirmed': {
      const of = decoding.readUint32(decoder);
      return { type, of, changes: decoding.readVarUint(decoder) };
    }
    case 'renew':
    case 'bye':
    case 'reconnect':
      return { type };
  }
}

type Failure = NonNullable<ServerState['failure']>;

/** Leaves out `cause`, which is the application's own error and may hold credentials (Y16). */
function writeFailure(encoder: encoding.Encoder, { serial, fault }: Failure): void {
  encoding.writeUint8(encoder, CONNECTION_FAULT_CODES.indexOf(fault.code));
  encoding.writeVarUint(encoder, serial);
  encoding.writeVarUint(encoder, fault.closeCode ?? 0);
  encoding.writeVarUint8Array(encoder, new TextEncoder().encode(fault.message));
}

function readFailure(decoder: decoding.Decoder): Failure {
  const code = CONNECTION_FAULT_CODES[decoding.readUint8(decoder)];
  if (code === undefined) throw new Error('summary: unknown fault code');
  const serial = decoding.readVarUint(decoder);
  const closeCode = decoding.readVarUint(decoder);
  const length = decoding.readVarUint(decoder);
  const text = rest(decoder);
  if (text.length !== length) throw new Error('summary: wrong length of the fault message');
  const message = new TextDecoder().decode(text);
  const hasCloseCode = code === 'refused' || code === 'upload-failed';
  return { serial, fault: { code, message, ...(hasCloseCode && { closeCode }) } };
}

function rest(decoder: decoding.Decoder): Uint8Array {
  return decoding.readTailAsUint8Array(decoder);
}

/** The bit above the status in a summary's flags. */
const READ_ONLY = 32;
const STATUSES = ['disconnected', 'connecting', 'connected'] as const;

/** The index is the wire value, so never reorder this list. */
const TYPES: readonly RoomMessage['type'][] = [
  'summary',
  'ask',
  'state',
  'update',
  'presence',
  'presences',
  'renew',
  'confirmed',
  'bye',
  'reconnect',
];
