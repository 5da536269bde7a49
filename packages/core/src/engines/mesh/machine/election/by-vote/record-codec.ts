import { byte, CodecError, fields, fromBytes, text, toBytes } from '../../wire/fields.ts';
import { MAX_NAME_BYTES, name } from '../../wire/message.ts';
import { candidateId, config, epoch, optional } from './ballot-codec.ts';
import type { VoterRecord } from './voter-record.ts';

/** The node that a stored record belongs to. */
export interface RecordOwner {
  readonly cluster: string;
  readonly id: string;
}

/** Encodes version, owner, record and checksum. See docs/internals/PROTOCOL.md for the layout. */
export function encodeRecord(record: VoterRecord, { cluster, id }: RecordOwner): Uint8Array {
  const body = toBytes(LAYOUT, { version: VERSION, cluster, id, record });
  const checksum = checksumOf(body);
  return Uint8Array.of(...body, checksum, checksum >> 8, checksum >> 16, checksum >> 24);
}

/** Decodes a record. Throws `CodecError` if it is corrupt or has a different version or owner. */
export function decodeRecord(bytes: Uint8Array, owner: RecordOwner): VoterRecord {
  // Check this first, so that corruption is not misreported as a different version or owner.
  if (checksumOf(bytes) !== INTACT) throw new CodecError('checksum mismatch');
  if (bytes[0] !== VERSION) {
    throw new CodecError(`unsupported version ${bytes[0]}, expected ${VERSION}`);
  }
  const { cluster, id, record } = fromBytes(LAYOUT, bytes.subarray(0, -4));
  if (cluster === owner.cluster && id === owner.id) return record;
  throw new CodecError(`it belongs to ${id} in ${cluster}, not to ${owner.id} in ${owner.cluster}`);
}

/** Returns `undefined` for a damaged record, whose first byte could pass for a newer version. */
export function formatOfRecord(bytes: Uint8Array): number | undefined {
  return checksumOf(bytes) === INTACT ? bytes[0] : undefined;
}

/** The layout version. Every version starts with this byte and ends with the checksum. */
const VERSION = 1;

/** The CRC-32 residue: the checksum of any data followed by its own checksum. */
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
 * CRC-32 (IEEE 802.3), computed bitwise because records are too small to justify a table. It
 * detects torn writes and bit rot. It does not stop an attacker with access to the storage, who
 * could restore an older record even if records were signed.
 */
function checksumOf(bytes: Uint8Array): number {
  let crc = ~0;
  for (const value of bytes) {
    crc ^= value;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (0xedb88320 & -(crc & 1));
  }
  return ~crc;
}
