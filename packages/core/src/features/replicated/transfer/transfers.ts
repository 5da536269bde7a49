import type { Ballot } from '../protocol/ballot.ts';
import type { Environment, TransferStatus } from '../protocol/environment.ts';
import { type Message, TRANSFER_KINDS, type TransferKind } from '../protocol/messages.ts';
import { encodeFrame, type Frame } from './frames.ts';
import { type Download, TransferPeer } from './peer.ts';

/**
 * Carries one state's messages, and splits the large ones into paced parts (R33).
 *
 * Sent whole, a large message would hold up the heartbeats and votes behind it, and nobody could
 * tell a slow one from a lost one.
 */
export class Transfers implements TransferStatus {
  readonly #env: Environment;
  readonly #isLarge: (bytes: number) => boolean;
  readonly #sendPacket: (to: string, data: Uint8Array) => void;
  readonly #peers = new Map<string, TransferPeer>();
  /** The ballot of the last message that had one. */
  #ballot: Ballot | undefined;

  constructor(
    env: Environment,
    isLarge: (bytes: number) => boolean,
    sendPacket: (to: string, data: Uint8Array) => void,
  ) {
    this.#env = env;
    this.#isLarge = isLarge;
    this.#sendPacket = sendPacket;
  }

  isSending(to: string, kind: TransferKind): boolean {
    return this.#peers.get(to)?.outgoing.has(kind) ?? false;
  }

  cancel(to: string, kind: TransferKind): void {
    this.#peers.get(to)?.outgoing.delete(kind);
  }

  progressOf(kind: TransferKind): number | undefined {
    let latest: Download | undefined;
    for (const { downloads } of this.#peers.values()) {
      const download = downloads.get(kind);
      // The sender may have canceled it, and is otherwise heard from every few seconds.
      if (!download || this.#env.now() >= download.movedAt + QUIET_MS) continue;
      if (download.parts.length > 0 && download.movedAt >= (latest?.movedAt ?? -Infinity))
        latest = download;
    }
    return latest && latest.received / latest.total;
  }

  movedAt(isIncluded: (instance: string) => boolean = () => true): number {
    let latest = -Infinity;
    for (const [instance, { movedAt }] of this.#peers)
      if (isIncluded(instance)) latest = Math.max(latest, movedAt);
    return latest;
  }

  /** @param data - The encoded message, which is lost if another of its kind is still under way. */
  send(to: string, message: Message, data: Uint8Array): void {
    if ('ballot' in message) this.#cancelBefore(message.ballot);
    const kind = TRANSFER_KINDS.find((each) => each === message.type);
    if (kind && this.isSending(to, kind)) return;
    if (!kind || !('ballot' in message) || !this.#isLarge(data.length))
      return this.#sendPacket(to, data);
    this.#peerOf(to).send(kind, message.ballot, data);
  }

  /** Returns the encoded message that a frame completes. @throws if the frame breaks the protocol. */
  receive(from: string, frame: Frame): Uint8Array | undefined {
    return this.#peerOf(from).receive(frame);
  }

  poll(): void {
    for (const [instance, peer] of this.#peers) {
      if (this.#env.members.some((member) => member.instance === instance)) peer.poll();
      else this.#peers.delete(instance);
    }
  }

  close(): void {
    this.#peers.clear();
  }

  #cancelBefore(ballot: Ballot): void {
    if (ballot === this.#ballot) return;
    this.#ballot = ballot;
    for (const peer of this.#peers.values()) peer.cancelBefore(ballot);
  }

  #peerOf(instance: string): TransferPeer {
    const env = this.#env;
    const peer =
      this.#peers.get(instance) ??
      new TransferPeer(env, (header, bytes) =>
        this.#sendPacket(instance, encodeFrame(env.name, header, bytes)),
      );
    this.#peers.set(instance, peer);
    return peer;
  }
}

const QUIET_MS = 5000;
