import { byte, CodecError, fields, fromBytes, text, toBytes } from '../../wire/fields.ts';
import { MAX_NAME_BYTES, name } from '../../wire/message.ts';
import { candidateId, config, epoch, optional } from './ballot-codec.ts';
import type { VoterRecord } from './voter-record.ts';

/** Whose record it is: the node `id` of a cluster. */
export interface RecordOwner {
  readonly cluster: string;
  readonly id: string;
}

/** A record as it is stored: version, owner, fields in the order of docs/internals/PROTOCOL.md, checksum. */
export function encodeRecord(record: VoterRecord, { cluster, id }: RecordOwner): Uint8Array {
  const body = toBytes(LAYOUT, { version: VERSION, cluster, id, record });
  const checksum = checksumOf(body);
  return Uint8Array.of(...body, checksum, checksum >> 8, checksum >> 16, checksum >> 24);
}

/** Throws `CodecError` for anything but exactly what `encodeRecord` has made for this owner. */
export function decodeRecord(bytes: Uint8Array, owner: RecordOwner): VoterRecord {
  // This check comes first, so that a damaged record is not taken for one of another version or owner.
  if (checksumOf(bytes) !== INTACT) throw new CodecError('damaged, as its checksum is wrong');
  if (bytes[0] !== VERSION) throw new CodecError(`of version ${bytes[0]}, not ${VERSION}`);
  const { cluster, id, record } = fromBytes(LAYOUT, bytes.subarray(0, -4));
  if (cluster === owner.cluster && id === owner.id) return record;
  throw new CodecError(`that of ${id} in ${cluster}, not of ${owner.id} in ${owner.cluster}`);
}

/** Version of the layout between this byte and the checksum, which stay where they are in every version. */
const VERSION = 1;

/** The checksum of any bytes that end in the checksum of all before it. */
const INTACT = 0x2144df1c;

const LAYOUT = /* @__PURE__ */ fields<RecordOwner & { version: number; record: VoterRecord }>({
  version: byte,
  cluster: name,
  id: name,
  record: fields<VoterRecord>({
    group: text(MAX_NAME_BYTES),
    storageId: name,
    epoch,
    votedFor: optional(candidateId),
    config: optional(config),
  }),
});

/**
 * CRC-32 (IEEE 802.3), bit by bit: a table would not pay for so few bytes. It is against torn writes and
 * rotten sectors, of which it finds every change of up to three bits and every run of up to 32, and misses
 * one of 2^32 others. It does not protect against an attacker with access to the storage, who could as well
 * put back an older record; no signature would help against that either.
 */
function checksumOf(bytes: Uint8Array): number {
  let crc = ~0;
  for (const value of bytes) {
    crc ^= value;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (0xedb88320 & -(crc & 1));
  }
  return ~crc;
}
