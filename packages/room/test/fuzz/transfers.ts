// Large and highly compressible messages, as a modified page could send them to a room's server.
import type { TransferKind } from '../../src/replicated/protocol/messages.ts';
import { encodeFrame, type Part } from '../../src/replicated/transfer/frames.ts';
import { pack } from '../../src/replicated/transfer/packing.ts';

/** A call of about this size whose input is `[[],[],…]`, which is slow to parse. */
export function costlyCall(state: string, bytes: number): Uint8Array {
  const fields = '"type":"calls","ballot":"0/","seenIndex":0,"previousId":0,"user":""';
  const call = `{"id":1,"name":"add","input":[${'[],'.repeat(bytes / 3)}[]]}`;
  return new TextEncoder().encode(`["${state}",{${fields},"calls":[${call}]}]`);
}

/** A value of about this size as JSON, which takes dozens of times as much memory. */
export const junkOf = (bytes: number): never[][] => Array.from({ length: bytes / 3 }, () => []);

/** Splits a message into the packets of one transfer. */
export function partsOf(
  state: string,
  header: Pick<Part, 'kind' | 'id' | 'sources'>,
  message: Uint8Array,
): Uint8Array[] {
  const packets: Uint8Array[] = [];
  for (let offset = 0; offset < message.length; offset += PART_BYTES) {
    const part: Part = { ...header, type: 'part', round: 0, offset, total: message.length };
    packets.push(encodeFrame(state, part, message.subarray(offset, offset + PART_BYTES)));
  }
  return packets;
}

/**
 * Returns the packets of two transfers, `id` and `id + 1`. They total about 65 kB, but unpack to a
 * {@link costlyCall} of the given size.
 */
export function packedCall(
  state: string,
  { kind, id, bytes }: { kind: TransferKind; id: number; bytes: number },
): Uint8Array[] {
  const source = costlyCall(state, PART_BYTES - 1000);
  const packed = pack(costlyCall(state, bytes), [source]) as Uint8Array;
  return [
    ...partsOf(state, { kind: 'calls', id }, source),
    ...partsOf(state, { kind, id: id + 1, sources: [id] }, packed),
  ];
}

const PART_BYTES = 60_000;
