import { decode } from '../../engines/mesh/machine/wire/message.ts';

/**
 * Tracks which links have delivered a hello. Until then, a node does not know who is at the other
 * end, so no message on that link can end a member's silence (M5).
 */
export class HelloTracker {
  readonly #greeted = new Set<string>();

  /** Records a message, and returns whether it has arrived before its link's first hello. */
  isEarly(peer: string, bytes: Uint8Array): boolean {
    if (this.#greeted.has(peer)) return false;
    if (!isHello(bytes)) return true;

    this.#greeted.add(peer);
    return false;
  }
}

function isHello(bytes: Uint8Array): boolean {
  try {
    return decode(bytes).type === 'hello';
  } catch {
    // The receiver reports a malformed message itself (M11).
    return false;
  }
}
