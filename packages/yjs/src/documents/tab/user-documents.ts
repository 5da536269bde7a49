import {
  BOOLEAN,
  checkOptions,
  checkValue,
  DoyenError,
  FUNCTION,
  hasIndexedDb,
  hasTabs,
  SYSTEM_CLOCK,
  setDeadline,
  UnloadPrompt,
} from '@doyen/core/internal';
import type * as Y from 'yjs';
import { callGuarded } from '../../base/guard-listeners.ts';
import { MAX_OPEN_DOCUMENTS } from '../limits.ts';
import type { DocumentStore } from '../store.ts';
import type { DocumentsSnapshot, OpenDocument, SharedDocuments } from '../types.ts';
import { checkName, checkVersions } from './arguments.ts';
import type { Resource } from './leader-link.ts';
import { forgottenError, fromDisk, readCopy } from './read-copy.ts';
import { STARTING } from './snapshot.ts';
import { Tab } from './tab.ts';

interface Subscriber {
  readonly listener: (snapshot: DocumentsSnapshot) => void;
  seen: DocumentsSnapshot;
  release: () => void;
}

/** Implements one user's {@link SharedDocuments}, which outlive a logout. */
export class UserDocuments {
  readonly handle: SharedDocuments = {
    open: (name) => this.#open(name),
    read: (name) => this.#read(name),
    listCopies: () => this.#listCopies(),
    keepOffline: (versions) => this.#keepOffline(versions),
    remove: (name) => this.#remove(name),
    forget: (options) => this.#forget(options),
    reopen: () => this.#reopen(),
    subscribe: (listener) => this.#subscribe(listener),
    getSnapshot: () => this.#tab.snapshot,
    getServerSnapshot: () => STARTING,
  };
  readonly #openStore: () => DocumentStore;
  readonly #resource: Resource;
  readonly #subscribers = new Set<Subscriber>();
  readonly #prompt = new UnloadPrompt();
  #tab: Tab;

  constructor(openStore: () => DocumentStore, resource: Resource) {
    this.#openStore = openStore;
    this.#resource = resource;
    this.#tab = this.#createTab();
  }

  get store(): DocumentStore {
    return this.#tab.store;
  }

  #open(name: string): OpenDocument {
    checkName(name, 'open()');
    const tab = this.#use('open()');
    if (!tab.isFull) return tab.open(name);

    const message = `open(): this tab has ${MAX_OPEN_DOCUMENTS} documents open, which is the limit. Close each one with doc.destroy().`;
    throw new DoyenError('busy', message);
  }

  async #read(name: string): Promise<Y.Doc | undefined> {
    checkName(name, 'read()');
    return readCopy(this.#use('read()').store, name);
  }

  async #listCopies(): Promise<Map<string, string>> {
    const { store } = this.#use('listCopies()');
    return fromDisk(store, 'listCopies()', store.listCopies());
  }

  async #keepOffline(versions: object): Promise<void> {
    const entries = checkVersions(versions);
    const tab = this.#use('keepOffline()');

    await tab.store
      .setListed(entries)
      .catch(failure('keepOffline(): the list could not be stored'));
    await withinPatience((signal) => tab.request({ type: 'survey' }, signal));
  }

  async #remove(name: string): Promise<void> {
    checkName(name, 'remove()');
    const tab = this.#use('remove()');

    const removed = tab.remove(name);
    const generation = await removed.catch(failure('remove(): the copy could not be deleted'));
    await withinPatience((signal) => tab.request({ type: 'remove', name, generation }, signal));
  }

  async #forget(options: { readonly discardEdits?: boolean } = {}): Promise<void> {
    checkOptions({ discardEdits: BOOLEAN }, options, 'forget()');
    if (this.store.isForgotten) return;
    const tab = this.#use('forget()');

    const release = tab.retain();
    try {
      if (!options.discardEdits) await upload(tab);
      if (tab.store.isForgotten) return;
      await tab.store.forget().catch(failure('forget(): the copies could not be deleted'));
    } finally {
      release();
    }
  }

  #reopen(): void {
    if (!hasTabs()) return;

    if (this.store.isForgotten) {
      this.#tab = this.#createTab();
      for (const subscriber of this.#subscribers) subscriber.release = this.#tab.retain();
      // A leader whose store is closed serves nobody, and that may be this tab.
      this.#resource.reopen({ force: true });
    }
    void withinPatience((signal) => reconnect(this.#tab, { force: true }, signal));
  }

  #subscribe(listener: Subscriber['listener']): () => void {
    checkValue('listener', listener, FUNCTION, 'subscribe()');
    // Retaining comes first, or an idle tab would pass off its last snapshot as current.
    const release = hasTabs() ? this.#tab.retain() : () => undefined;
    const subscriber = { listener, seen: this.#tab.snapshot, release };
    this.#subscribers.add(subscriber);
    callGuarded(listener, [subscriber.seen]);

    return () => {
      if (this.#subscribers.delete(subscriber)) subscriber.release();
    };
  }

  #createTab(): Tab {
    return new Tab(this.#openStore(), this.#resource, () => this.#notify());
  }

  #notify(): void {
    for (const subscriber of this.#subscribers) {
      const { snapshot } = this.#tab;
      if (snapshot === subscriber.seen) continue;
      subscriber.seen = snapshot;
      callGuarded(subscriber.listener, [snapshot]);
    }

    this.#prompt.isArmed = this.#tab.hasUnsafeEdits;
  }

  #use(operation: string): Tab {
    if (!hasTabs()) {
      const message = `${operation} needs a browser. Call it from an effect or an event handler, not during server rendering.`;
      throw new DoyenError('unsupported', message);
    }
    if (this.store.isForgotten) throw forgottenError(operation);
    return this.#tab;
  }
}

/** Waits until the server has every edit from every tab, or throws. */
async function upload(tab: Tab): Promise<void> {
  const isUploaded = (): boolean => tab.snapshot.notUploaded.length === 0;
  let hasAnswer = false;
  await withinPatience(async (signal) => {
    await reconnect(tab, { force: false }, signal);
    hasAnswer = !signal.aborted;
    await tab.until(isUploaded, signal);
  });
  if (tab.store.isForgotten) return;

  // The lists omit what the leader cannot read, such as a newer release's database. Without a
  // leader, only the disk knows of closed documents. A full one keeps rows that are uploaded.
  const unreadable = failure('forget(): the copies may have edits, but could not be read');
  const survey = hasIndexedDb() ? tab.store.survey({ hasList: false }) : undefined;
  const stored = await survey?.catch(unreadable);
  const unreported = hasAnswer && tab.snapshot.storageError ? [] : (stored?.edits.keys() ?? []);
  const { size } = new Set([...tab.snapshot.notUploaded, ...unreported]);
  if (size === 0) return;

  const message = `forget(): ${size === 1 ? '1 document has' : `${size} documents have`} edits that are not uploaded, so nothing was deleted. Try again when the server can be reached, or pass { discardEdits: true }.`;
  throw new DoyenError('save-failed', message);
}

async function reconnect(tab: Tab, { force }: { force: boolean }, signal: AbortSignal) {
  const release = tab.retain();
  // Only a leader that has answered is sure to get the next request.
  await tab.request({ type: 'survey' }, signal);
  await tab.request({ type: 'reconnect', force }, signal);
  release();
}

/** Passes a signal that aborts when it is no longer worth waiting for the leader or the server. */
async function withinPatience(wait: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const controller = new AbortController();
  const cancel = setDeadline(() => controller.abort(), PATIENCE_MS, SYSTEM_CLOCK);
  await wait(controller.signal);
  cancel();
}

function failure(summary: string): (cause: unknown) => never {
  return (cause) => {
    throw new DoyenError('save-failed', `${summary}: ${String(cause)}`, { cause });
  };
}

/** Long enough to replace a hung leader, and to upload a few documents. */
const PATIENCE_MS = 5000;
