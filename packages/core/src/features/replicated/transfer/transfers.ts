import type { Ballot } from '../protocol/ballot.ts';
import type { Environment, Transfer } from '../protocol/environment.ts';
import {
  isGreeting,
  type Message,
  TRANSFER_KINDS,
  type TransferKind,
} from '../protocol/messages.ts';
import { QUIET_MS } from '../protocol/retry.ts';
import { encodeFrame, type Frame } from './frames.ts';
import { type Download, TransferPeer } from './peer.ts';

export interface TransfersOptions {
  isLarge(bytes: number): boolean;
  sendPacket(to: string, data: Uint8Array): void;
  /** @param incoming - `null` for an upload. */
  onProgress(peer: string, incoming: TransferKind | null): void;
}

/**
 * Carries one state's messages, and splits the large ones into paced parts (R33).
 *
 * Sent whole, a large message would hold up the heartbeats and votes behind it, and nobody could
 * tell a slow one from a lost one.
 */
export class Transfers {
  readonly #env: Environment;
  readonly #options: TransfersOptions;
  readonly #peers = new Map<string, TransferPeer>();
  /** The ballot of the last message that had one. */
  #ballot: Ballot | undefined;

  constructor(env: Environment, options: TransfersOptions) {
    this.#env = env;
    this.#options = options;
  }

  /** If a message of this kind is arriving, how much of it has, from 0 to 1. */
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

  /** Implements `Environment.send()`, except that `onEnd` can be called from any method of this class. */
  send(to: string, message: Message, data: Uint8Array, onEnd?: () => void): Transfer | null {
    if (!isGreeting(message)) {
      this.#cancelBefore(message.ballot);
      const kind = TRANSFER_KINDS.find((each) => each === message.type);
      // A small message must not overtake a large one of its kind.
      if (kind && (this.#options.isLarge(data.length) || this.#peers.get(to)?.isSending(kind)))
        return this.#peerOf(to).send(kind, message.ballot, data, onEnd);
    }
    this.#options.sendPacket(to, data);
    return null;
  }

  /** Returns the encoded message that a frame completes. @throws if the frame breaks the protocol. */
  receive(from: string, frame: Frame): Uint8Array | undefined {
    return this.#peerOf(from).receive(frame);
  }

  poll(): void {
    for (const [instance, peer] of this.#peers) {
      if (this.#env.members.some((member) => member.instance === instance)) peer.poll();
      else {
        peer.cancel();
        this.#peers.delete(instance);
      }
    }
  }

  close(): void {
    this.#peers.clear();
  }

  #cancelBefore(ballot: Ballot): void {
    if (ballot === this.#ballot) return;
    this.#ballot = ballot;
    for (const peer of this.#peers.values()) peer.cancel(ballot);
  }

  #peerOf(instance: string): TransferPeer {
    const env = this.#env;
    const peer =
      this.#peers.get(instance) ??
      new TransferPeer(env, {
        sendFrame: (header, bytes) =>
          this.#options.sendPacket(instance, encodeFrame(env.name, header, bytes)),
        allDownloads: () =>
          [...this.#peers.values()].flatMap(({ downloads }) => [...downloads.values()]),
        onProgress: (incoming) => this.#options.onProgress(instance, incoming),
      });
    this.#peers.set(instance, peer);
    return peer;
  }
}
