import { sizeOf } from '../replicated/value/json.ts';
import { type Frame, UPDATES_BYTES, type Update } from './protocol.ts';

/** A frame that has asked for an acknowledgment. */
interface AckRequest {
  readonly id: number;
  readonly askedAt: number;
  readonly versions: readonly (readonly [instance: string, version: number])[];
}

/**
 * What one member has been sent, and has acknowledged (P2, P3a).
 *
 * A frame asks for an acknowledgment once a second, or sooner after 8 KiB. It then repeats the
 * unacknowledged values, which repairs the loss of a final one. Two unanswered requests stop the
 * stream, so a slow member skips values instead of having them queued before its heartbeats and
 * actions.
 */
export class Recipient {
  sentAt = -Infinity;
  /** Versions by page, starting with the page whose value was sent longest ago. */
  readonly #sent = new Map<string, number>();
  readonly #acknowledged = new Map<string, number>();
  #unanswered: readonly AckRequest[] = [];
  #askedAt = -Infinity;
  #unaskedBytes = 0;

  /**
   * Returns the next frame. Call it only when one is due, with a `requestId` above all earlier
   * ones.
   */
  takeFrame(latest: readonly Update[], now: number, requestId: number): Frame {
    const news = newerThan(this.#sent, latest);
    const wantsAck = now >= this.#askAt || this.#unaskedBytes + bytesOf(news) >= ACK_BYTES;
    const updates = this.#fill(wantsAck ? newerThan(this.#acknowledged, latest) : news);

    const versions = updates.map(([instance, version]) => [instance, version] as const);
    for (const [instance, version] of versions) {
      this.#sent.delete(instance);
      this.#sent.set(instance, version);
    }
    this.sentAt = now;
    this.#unaskedBytes = wantsAck ? 0 : this.#unaskedBytes + bytesOf(updates);
    if (!wantsAck) return { type: 'frame', updates };

    this.#askedAt = now;
    // The backoff stops growing at four, and a member that never answers must not grow the list.
    this.#unanswered = [...this.#unanswered.slice(-3), { id: requestId, askedAt: now, versions }];
    return { type: 'frame', updates, request: requestId };
  }

  /** Returns when the request was sent, unless it is unknown. */
  onAcknowledged(requestId: number): number | undefined {
    const request = this.#unanswered.find(({ id }) => id === requestId);
    if (!request) return undefined;
    this.#unanswered = this.#unanswered.filter(({ id }) => id > requestId);
    for (const [instance, version] of request.versions) {
      if (this.#sent.has(instance)) this.#acknowledged.set(instance, version);
    }
    return request.askedAt;
  }

  /** Drops what is known about one page's value. */
  forget(instance: string): void {
    this.#sent.delete(instance);
    this.#acknowledged.delete(instance);
  }

  /** When the next frame is due, if nothing changes. */
  dueAt(latest: readonly Update[]): number {
    if (this.#unanswered.length < 2 && newerThan(this.#sent, latest).length > 0) return -Infinity;
    return newerThan(this.#acknowledged, latest).length > 0 ? this.#askAt : Infinity;
  }

  get #askAt(): number {
    return this.#askedAt + ACK_MS * 2 ** Math.max(0, this.#unanswered.length - 1);
  }

  /** Values take turns, or a few large ones that keep changing would fill every frame. */
  #fill(updates: readonly Update[]): Update[] {
    const turns = new Map([...this.#sent.keys()].map((instance, turn) => [instance, turn]));
    let bytes = 0;
    return [...updates]
      .sort(([a], [b]) => (turns.get(a) ?? -1) - (turns.get(b) ?? -1))
      .filter((update) => {
        bytes += sizeOf(update) + 1;
        return bytes <= UPDATES_BYTES;
      });
  }
}

const newerThan = (known: ReadonlyMap<string, number>, updates: readonly Update[]): Update[] =>
  updates.filter(([instance, version]) => version > (known.get(instance) ?? 0));

const bytesOf = (updates: readonly Update[]): number =>
  updates.reduce((sum, update) => sum + sizeOf(update), 0);

const ACK_MS = 1000;
const ACK_BYTES = 8 * 1024;
