import { concat } from '../base.ts';
import { type Ballot, compareBallots } from '../protocol/ballot.ts';
import type { Environment, Transfer } from '../protocol/environment.ts';
import type { TransferKind } from '../protocol/messages.ts';
import {
  type Acknowledgment,
  type Frame,
  type Header,
  MAX_SOURCES,
  MAX_TRANSFER_BYTES,
  MIN_PART_BYTES,
  type Part,
  type Source,
} from './frames.ts';
import { pack, unpack } from './packing.ts';
import { Upload } from './upload.ts';

/** A message that is encoded only when its turn comes. */
interface LargeMessage {
  readonly ballot: Ballot;
  readonly bytes: number;
  encode(): Uint8Array;
}

interface Outgoing extends LargeMessage {
  /** `null` while it waits for its turn. */
  encoded: Uint8Array | null;
  /** An input that this message repeats. It can refer to that once it has arrived. */
  awaited?: Outgoing;
  /** `null` until it starts. */
  upload: Upload | null;
  readonly onEnd: (() => void)[];
}

export interface PeerListener {
  /**
   * False if the peer is a room's server, which refuses packed messages because a few bytes could
   * expand to megabytes (D33).
   */
  readonly acceptsPacking: boolean;
  /** Returns whether a message of this size may be encoded now, and if so counts it. */
  admitUpload(bytes: number): boolean;
  sendFrame(header: Header, bytes?: Uint8Array): void;
  /** @param incoming - `null` for an upload. */
  onProgress(incoming: TransferKind | null): void;
  /**
   * The downloads from every member. They share one limit, or a few visitors could fill a server's
   * memory.
   */
  allDownloads(): Download[];
}

export interface Download {
  readonly id: number;
  readonly total: number;
  received: number;
  /**
   * Empty once the download is complete. It is remembered in case the last acknowledgment is lost.
   */
  parts: Uint8Array[];
  movedAt: number;
}

/** The transfers to and from one member. */
export class TransferPeer {
  readonly downloads = new Map<TransferKind, Download>();
  readonly #env: Environment;
  readonly #listener: PeerListener;
  readonly #outgoing = new Map<TransferKind, Outgoing>();
  /** When a transfer in either direction last made progress. */
  #movedAt = -Infinity;
  /** The latest large inputs that were sent or received, oldest first. */
  #sources: Source[] = [];
  /** How the last upload ended. */
  #last = { movedAt: -Infinity, window: 0 };

  constructor(env: Environment, listener: PeerListener) {
    this.#env = env;
    this.#listener = listener;
  }

  /** The size of the encoded messages that are held for this member. */
  get uploadBytes(): number {
    let bytes = 0;
    for (const { encoded } of this.#outgoing.values()) bytes += encoded?.length ?? 0;
    return bytes;
  }

  isSending(kind: TransferKind): boolean {
    return this.#outgoing.has(kind);
  }

  /**
   * If a message of this kind is under way, the new one is lost, and its sender waits for the old
   * one.
   */
  send(kind: TransferKind, message: LargeMessage, onEnd?: () => void): Transfer {
    const outgoing: Outgoing = this.#outgoing.get(kind) ?? {
      ...message,
      encoded: null,
      upload: null,
      onEnd: [],
    };
    this.#outgoing.set(kind, outgoing);
    if (onEnd) outgoing.onEnd.push(onEnd);
    this.poll();
    return { cancel: () => void (this.#outgoing.get(kind) === outgoing && this.#end(kind)) };
  }

  /**
   * Abandons all messages, or those of ballots before `ballot`, which their recipient would ignore.
   */
  cancel(ballot?: Ballot): void {
    for (const [kind, each] of this.#outgoing) {
      if (ballot === undefined || compareBallots(each.ballot, ballot) < 0) this.#end(kind);
    }
  }

  /** Returns the message that a frame completes. @throws if the frame breaks the protocol. */
  receive(frame: Frame): Uint8Array | undefined {
    if (frame.type === 'part') return this.#onPart(frame, frame.bytes);
    this.#onAcknowledged(frame);
    return undefined;
  }

  poll(): void {
    const env = this.#env;
    for (const [kind, { upload }] of this.#outgoing) {
      if (upload && env.isDue(upload.movedAt + ABANDON_MS)) this.#end(kind);
    }
    for (const [kind, { movedAt }] of this.downloads) {
      if (env.isDue(movedAt + ABANDON_MS)) this.downloads.delete(kind);
    }
    if (this.#sources.length > 0 && env.isDue(this.#movedAt + SOURCE_MS)) this.#sources = [];

    for (const [kind, each] of this.#outgoing) {
      // The later messages wait too, or a step could overtake the input that it should refer to.
      if (!each.encoded && !this.#listener.admitUpload(each.bytes)) break;
      each.encoded ??= this.#encode(kind, each);
      if (!each.upload && each.awaited && each.awaited === this.#outgoing.get('input')) continue;
      each.upload ??= this.#start(kind, each.encoded);
      each.upload.poll(this.#listener.sendFrame);
    }
  }

  #encode(kind: TransferKind, outgoing: Outgoing): Uint8Array {
    const encoded = outgoing.encode();
    const input = kind === 'accept' ? this.#outgoing.get('input') : undefined;
    if (input?.encoded && repeats(encoded, input.encoded)) outgoing.awaited = input;
    return encoded;
  }

  #end(kind: TransferKind): void {
    const { onEnd = [] } = this.#outgoing.get(kind) ?? {};
    this.#outgoing.delete(kind);
    for (const notify of onEnd) notify();
  }

  #onProgress(incoming: TransferKind | null): void {
    this.#movedAt = this.#env.now();
    this.#listener.onProgress(incoming);
  }

  #start(kind: TransferKind, message: Uint8Array): Upload {
    const id = ++this.#env.counters.transfer;
    const sources = this.#listener.acceptsPacking ? this.#sources : [];
    const packed = pack(message, sources.map(bytesOf));
    const header = { kind, id, ...(packed && { sources: sources.map(keyOf) }) };
    const upload = new Upload(this.#env, header, packed ?? message);
    // A series of large steps would otherwise have to measure the link again for each one.
    if (this.#env.now() < this.#last.movedAt + WARM_MS) upload.window = this.#last.window;
    return upload;
  }

  #onAcknowledged(acknowledgment: Acknowledgment): void {
    const { kind, id, problem } = acknowledgment;
    const outgoing = this.#outgoing.get(kind);
    const upload = outgoing?.upload;
    if (!outgoing?.encoded || upload?.id !== id) return;

    if (problem === 'source') {
      this.#sources = [];
      outgoing.upload = null;
      return;
    }

    const { movedAt } = upload;
    upload.onAcknowledged(acknowledgment);
    if (upload.movedAt > movedAt) this.#onProgress(null);
    if (!upload.isDone) return;

    this.#end(kind);
    this.#last = { movedAt: upload.movedAt, window: upload.window };
    this.#remember(kind, { key: id, bytes: outgoing.encoded });
  }

  #onPart(part: Part, bytes: Uint8Array): Uint8Array | undefined {
    const { kind, id, round, offset, total } = part;
    const end = offset + bytes.length;
    if (end > total || (end < total && bytes.length > 0 && bytes.length < MIN_PART_BYTES)) {
      throw new RangeError('a part has an invalid length');
    }

    const download = this.#downloadOf(part);
    if (!download) return;

    const acknowledge = (problem?: Acknowledgment['problem']) => {
      const { received } = download;
      this.#listener.sendFrame({
        type: 'part-ack',
        kind,
        id,
        round,
        received,
        ...(problem && { problem }),
      });
    };

    if (offset > download.received) {
      acknowledge('gap');
      return undefined;
    }

    // A part that adds little counts as lost, which bounds the number of pieces.
    const newBytes = end - download.received;
    if (newBytes < (end < total ? MIN_PART_BYTES : 1)) {
      acknowledge();
      return undefined;
    }

    const sources = part.sources?.map((key) => this.#sources.find((each) => each.key === -key));
    if (sources && !sources.every((each) => each !== undefined)) {
      acknowledge('source');
      return undefined;
    }

    download.parts.push(bytes.slice(-newBytes));
    download.received = end;
    download.movedAt = this.#env.now();
    this.#onProgress(kind);
    acknowledge();
    if (end < total) return;

    const whole = concat(download.parts.splice(0));
    const message = sources ? unpack(whole, sources.map(bytesOf)) : whole;
    this.#remember(kind, { key: -id, bytes: message });
    return message;
  }

  /** Returns `undefined` if a newer transfer has replaced the part's. */
  #downloadOf({ kind, id, total }: Part): Download | undefined {
    const known = this.downloads.get(kind);
    if (known && known.id > id) return undefined;
    if (known?.id === id) {
      if (known.total !== total) throw new RangeError('a transfer has changed its length');
      return known;
    }

    this.downloads.delete(kind);
    const unfinished = this.#listener.allDownloads().filter((each) => each.received < each.total);
    const reserved = unfinished.reduce((sum, each) => sum + each.total, total);
    // The sender keeps asking, and continues once the other transfers have ended.
    if (reserved > 2 * MAX_TRANSFER_BYTES) return undefined;

    const download = { id, total, received: 0, parts: [], movedAt: this.#env.now() };
    this.downloads.set(kind, download);
    return download;
  }

  #remember(kind: TransferKind, source: Source): void {
    if (kind !== 'calls' && kind !== 'input' && kind !== 'replay') return;
    const sources = this.#sources;
    sources.push(source);
    const size = () => sources.reduce((sum, { bytes }) => sum + bytes.length, 0);
    while (sources.length > MAX_SOURCES || size() > MAX_SOURCE_BYTES) sources.shift();
  }
}

/** Whether referring to an input would save at least half of its size. */
function repeats(message: Uint8Array, input: Uint8Array): boolean {
  const packed = pack(message, [input]) ?? message;
  return message.length - packed.length >= input.length / 2;
}

const bytesOf = ({ bytes }: Source) => bytes;
const keyOf = ({ key }: Source) => key;

/** A transfer that makes no progress for this long counts as a lost message. */
const ABANDON_MS = 20_000;
/** Long enough for an input to reach the other members over slow links. */
const SOURCE_MS = 300_000;
const WARM_MS = 500;
const MAX_SOURCE_BYTES = 4 * 1024 * 1024;
