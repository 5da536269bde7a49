import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';

/** The body of a request or of its reply: what the sender has, and what the receiver lacks. */
export interface Body {
  readonly stateVector: Uint8Array;
  readonly update: Uint8Array;
}

/** A body's first byte. Without it, an endpoint that echoes requests would seem to store them. */
export const REQUEST = 1;
export const REPLY = 2;

export function encodeBody(type: number, { stateVector, update }: Body): Uint8Array<ArrayBuffer> {
  return encoding.encode((encoder) => {
    encoding.writeUint8(encoder, type);
    encoding.writeVarUint8Array(encoder, stateVector);
    encoding.writeVarUint8Array(encoder, update);
  });
}

/** @throws Error unless the bytes are exactly one body of this type. */
export function decodeBody(type: number, bytes: Uint8Array | ArrayBuffer): Body {
  const decoder = decoding.createDecoder(new Uint8Array(bytes));
  if (decoding.readUint8(decoder) !== type) throw new Error('unexpected type of body');

  // Each part is copied. lib0 reads past the end of a view, and would take whatever follows a
  // truncated part for the rest of it.
  const stateVector = decoding.readVarUint8Array(decoder).slice();
  const update = decoding.readVarUint8Array(decoder).slice();
  if (decoding.hasContent(decoder)) throw new Error('unexpected trailing bytes');
  return { stateVector, update };
}
