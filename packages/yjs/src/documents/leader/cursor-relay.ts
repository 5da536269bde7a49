import {
  type Awareness,
  applyAwarenessUpdate,
  encodeAwarenessUpdate,
  removeAwarenessStates,
} from 'y-protocols/awareness';
import type { Client, DocumentNotice } from '../protocol.ts';

type Readers = ReadonlyMap<Client, (notice: DocumentNotice) => void>;
type Changes = Record<'added' | 'updated' | 'removed', Client[]>;

interface Upstream {
  readonly awareness: Awareness | null;
  readonly isLive: boolean;
}

/** Passes one document's cursors between the tabs, and between them and the server. */
export class CursorRelay {
  readonly #readers: Readers;
  #upstream: Upstream | undefined;

  constructor(readers: Readers) {
    this.#readers = readers;
  }

  connect(upstream: Upstream): void {
    this.#upstream = upstream;
    upstream.awareness?.on('update', this.#onUpdate);
  }

  disconnect(): void {
    this.#tell({ type: 'cursors-left', clients: this.#remoteClients });
    this.#upstream?.awareness?.off('update', this.#onUpdate);
    this.#upstream = undefined;
  }

  /** The server has removed the tabs' cursors, and ignores them until their clocks rise. */
  onLive(): void {
    this.#tell({ type: 'announce' });
  }

  onJoin(client: Client): void {
    const awareness = this.#upstream?.awareness;
    const update = awareness && encodeAwarenessUpdate(awareness, this.#remoteClients);
    if (update) this.#readers.get(client)?.({ type: 'cursors', update });
    this.#tell({ type: 'announce' });
  }

  onLeave(client: Client): void {
    const awareness = this.#upstream?.awareness;
    if (awareness) removeAwarenessStates(awareness, [client], this);
    this.#tell({ type: 'cursors-left', clients: [client] });
  }

  move(client: Client, update: Uint8Array): void {
    if (!this.#readers.has(client)) return;
    this.#tell({ type: 'cursors', update }, client);

    // Hocuspocus would queue it, and send it before the server has checked the login.
    const { awareness, isLive } = this.#upstream ?? {};
    if (awareness && isLive) applyAwarenessUpdate(awareness, update, this);
  }

  get #remoteClients(): Client[] {
    return [...(this.#upstream?.awareness?.getStates().keys() ?? [])].filter(this.#isRemote);
  }

  readonly #isRemote = (client: Client): boolean => !this.#readers.has(client);

  readonly #onUpdate = ({ added, updated, removed }: Changes, origin: unknown): void => {
    const awareness = this.#upstream?.awareness;
    if (origin === this || !awareness) return;

    const moved = [...added, ...updated].filter(this.#isRemote);
    const left = removed.filter(this.#isRemote);
    if (moved.length > 0) {
      this.#tell({ type: 'cursors', update: encodeAwarenessUpdate(awareness, moved) });
    }
    if (left.length > 0) this.#tell({ type: 'cursors-left', clients: left });

    // The server removes a tab's cursor when a former leader's connection finally ends.
    for (const client of removed) this.#readers.get(client)?.({ type: 'announce' });
  };

  #tell(notice: DocumentNotice, except?: Client): void {
    for (const [client, send] of this.#readers) if (client !== except) send(notice);
  }
}
