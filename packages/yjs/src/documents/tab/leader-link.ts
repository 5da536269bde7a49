import { Alarm, randomKey } from '@doyen/core/internal';
import type { Shared } from '@doyen/core/shared';
import type { Client, DocumentNotice, LeaderApi, Notice, Report, Request } from '../protocol.ts';

export type Resource = Shared<LeaderApi, undefined, Notice>;

export interface LinkListener {
  /** A leader is listening, which may have missed every earlier request. */
  onAttach(): void;
  onNotice(client: Client, notice: DocumentNotice): void;
  onReport(report: Report): void;
  onAvailabilityChange(): void;
  /** Returns the leader while this tab is that. */
  ownLeader(): LeaderApi | undefined;
}

/** A tab's exchange with whichever tab leads, for as long as it uses the documents. */
export class LeaderLink {
  /** The number of the last request that the latest report accounts for, or 0 before any report. */
  handled = 0;
  readonly #resource: Resource;
  readonly #listener: LinkListener;
  readonly #lifetime = new AbortController();
  readonly #unsubscribe: () => void;
  #stopListening: () => void;
  #sequence = 0;
  #attachment: Attachment | undefined;
  /** Runs after a failed call, until the next attachment. */
  #repair: Alarm | undefined;

  constructor(resource: Resource, listener: LinkListener) {
    this.#resource = resource;
    this.#listener = listener;
    this.#unsubscribe = resource.subscribe(listener.onAvailabilityChange);
    this.#stopListening = this.#listen();
  }

  /**
   * Returns the request's number. It can be lost, but `onAttach()` then follows before `handled`
   * reaches that number.
   */
  send(request: Request): number {
    const attachment = this.#attachment;
    attachment?.outbox.push(request);
    if (attachment && !attachment.isSending) {
      attachment.isSending = true;
      queueMicrotask(() => this.#drain(attachment));
    }

    this.#sequence += 1;
    return this.#sequence;
  }

  close(): void {
    this.#attachment = undefined;
    this.#repair?.cancel();
    this.#lifetime.abort();
    this.#stopListening();
    this.#unsubscribe();
  }

  get isAttached(): boolean {
    return this.#attachment !== undefined;
  }

  get hasLeader(): boolean {
    return this.#resource.getSnapshot().status === 'ready';
  }

  #listen(): () => void {
    const tab = randomKey();
    const onGap = (): void => {
      this.#repair?.cancel();
      this.#attachment = { tab, outbox: [], isSending: false, hasCalled: false };
      // This stands for every lost request whose effect is on the disk.
      this.send({ type: 'survey' });
      this.#listener.onAttach();
    };
    return this.#resource.listen((notice) => this.#onNotice(notice), { topic: tab, onGap });
  }

  #onNotice(notice: Notice): void {
    if (notice.type !== 'report') {
      this.#listener.onNotice(notice.client, notice);
      return;
    }

    this.handled = notice.handled;
    this.#listener.onReport(notice);
  }

  /** One call at a time keeps requests in order, and keeps them from piling up at a hung leader. */
  async #drain(attachment: Attachment): Promise<void> {
    const { tab, outbox } = attachment;
    const options = { signal: this.#lifetime.signal, timeoutMs: Infinity };
    try {
      while (outbox.length > 0 && attachment === this.#attachment) {
        const batch = { tab, requests: outbox.splice(0), sequence: this.#sequence };
        // The first batch is always a call, or it could overtake the previous attachment's last.
        const own = attachment.hasCalled && this.#listener.ownLeader();
        attachment.hasCalled = true;
        await (own ? own.deliver(batch) : this.#resource.api.deliver(batch, options));
      }
      attachment.isSending = false;
    } catch {
      // The cause is nearly always a failover. If no gap follows, a new topic brings one about.
      if (attachment !== this.#attachment) return;
      this.#attachment = undefined;
      this.#repair = new Alarm(() => {
        this.#stopListening();
        this.#stopListening = this.#listen();
      }, REPAIR_MS);
    }
  }
}

/** Lasts from one gap to the next. */
interface Attachment {
  readonly tab: string;
  readonly outbox: Request[];
  isSending: boolean;
  hasCalled: boolean;
}

const REPAIR_MS = 1000;
