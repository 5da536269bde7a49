import type { Message } from '../protocol/messages.ts';
import type { Frame } from '../transfer/frames.ts';
import type { Transfers } from '../transfer/transfers.ts';
import { decodeUtf8 } from '../transfer/utf8.ts';
import { decodeMessage } from './network.ts';
import { admitsVisitorPart, mayGrowState } from './visitor-limits.ts';

/** On a server, whether there is memory for a message. One that is dropped is sent again (D52). */
export type MemoryGate = (json: string) => boolean;

export interface InboxLimits {
  readonly isServer: boolean;
  readonly admits: MemoryGate | undefined;
}

/** Turns packets into messages for the replica, and drops those that a server cannot afford. */
export class Inbox {
  readonly #name: string;
  readonly #transfers: Transfers;
  readonly #limits: InboxLimits;

  constructor(name: string, transfers: Transfers, limits: InboxLimits) {
    this.#name = name;
    this.#transfers = transfers;
    this.#limits = limits;
  }

  /**
   * Returns the message that a packet contains or completes, if it is admitted.
   *
   * @param isUsed - Whether a call has succeeded in the state.
   * @throws if the packet breaks the protocol.
   */
  open(from: string, content: Message | Frame, isUsed: boolean): Message | null {
    const { isServer, admits } = this.#limits;
    if (content.type !== 'part' && content.type !== 'part-ack') {
      const isRefused = mayGrowState(content) && admits?.(JSON.stringify(content)) === false;
      return isRefused ? null : content;
    }

    const isFromVisitor = content.type === 'part' && isServer;
    if (isFromVisitor && !admitsVisitorPart(content, isUsed)) return null;
    const data = this.#transfers.receive(from, content);
    if (!data || admits?.(decodeUtf8(data)) === false) return null;
    return decodeMessage(this.#name, data);
  }
}
