// A notes app without a screen. It uses only the public API, and the unmodified providers.
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import { WebsocketProvider } from 'y-websocket';
import type * as Y from 'yjs';
import { type DocumentsFactory, sharedDocuments } from '../../../src/index.ts';
import type { ServerKind } from '../../socket/servers.ts';
import { databases } from './databases.ts';
import { faults } from './faults.ts';
import { append, randomWord, wordsOf } from './words.ts';

export interface Settings {
  readonly kind: ServerKind;
  readonly url: string;
  readonly user: string;
  readonly sessionAwareness?: boolean;
  readonly schemaVersion?: number;
}

type Documents = ReturnType<ReturnType<typeof sharedDocuments>>;
type Note = ReturnType<Documents['open']>;

/** The providers that this tab has created. */
const providers = { names: [] as string[], liveCount: 0, maxLiveCount: 0 };
const opened = new Map<string, Note>();
const uncaught: string[] = [];
let notes: Documents;
/** What the subscriber was last called with, which is what a screen would show. */
let shown: ReturnType<Documents['getSnapshot']>;

const noteOf = (name: string) => opened.get(name) as Note;

export const app = {
  ...faults,
  ...databases,

  start(settings: Settings): void {
    const { schemaVersion } = settings;
    const factory: DocumentsFactory = ({ user, signal }) => {
      const connect = connectorOf({ ...settings, user }, signal);
      return (name, doc) => counted(name, connect(name, doc));
    };
    notes = sharedDocuments('notes', factory, { schemaVersion })(settings.user);
    notes.subscribe((snapshot) => {
      shown = snapshot;
    });
  },

  logIn(session: string): void {
    // biome-ignore lint/suspicious/noDocumentCookie: WebKitGTK has no `cookieStore`.
    document.cookie = `login=${session}`;
  },

  /** Resolves with the words that the document has at the moment when it has loaded. */
  async open(name: string, cursor?: string): Promise<string[]> {
    const note = notes.open(name);
    opened.set(name, note);
    if (cursor) note.awareness.setLocalStateField('name', cursor);
    await note.whenLoaded;
    return wordsOf(note.doc);
  },

  close: (name: string) => noteOf(name).doc.destroy(),
  isClosed: (name: string) => noteOf(name).doc.isDestroyed,
  words: (name: string) => wordsOf(noteOf(name).doc),

  /** Returns the document's status in the first microtasks after the keystroke. */
  async type(name: string, word: string): Promise<string> {
    append(noteOf(name).doc, word);
    for (let turn = 0; turn < 5; turn += 1) await undefined;
    return notes.getSnapshot().statusOf(name);
  },

  erase(name: string, word: string): void {
    const text = noteOf(name).doc.getText('text');
    text.delete(text.toString().indexOf(word), word.length + 1);
  },

  /** Types a word that does not compress, and returns how {@link wordsOf} abbreviates it. */
  paste(name: string, length: number): string {
    append(noteOf(name).doc, randomWord(length));
    return `${length} letters`;
  },

  /** Opens each document, types a word and closes it in the same task. */
  async jot(words: Record<string, string>): Promise<void> {
    for (const [name, word] of Object.entries(words)) {
      const { doc, whenLoaded } = notes.open(name);
      await whenLoaded;
      append(doc, word);
      doc.destroy();
    }
  },

  /** Returns the words that each document has on this device. */
  async read(names: string[]): Promise<Record<string, string[]>> {
    const words: Record<string, string[]> = {};
    for (const name of names) {
      const { doc, whenLoaded } = notes.open(name);
      await whenLoaded;
      words[name] = wordsOf(doc);
      doc.destroy();
    }
    return words;
  },

  /** Returns the words of every copy, without opening any. */
  async copies(): Promise<Record<string, string[]>> {
    const words: Record<string, string[]> = {};
    for (const name of (await notes.listCopies()).keys()) {
      words[name] = wordsOf((await notes.read(name)) as Y.Doc);
    }
    return words;
  },

  /** Opens a document, and types before it has loaded. */
  scribble(name: string, word: string): void {
    opened.set(name, notes.open(name));
    append(noteOf(name).doc, word);
  },

  /** Closes the tab in the task of a keystroke. */
  typeAndClose(name: string, word: string): void {
    setTimeout(() => {
      append(noteOf(name).doc, word);
      close();
    });
  },

  setCursor: (name: string, cursor: string) =>
    noteOf(name).awareness.setLocalStateField('name', cursor),
  cursors: (name: string) =>
    [...noteOf(name).awareness.getStates().values()].map((state) => String(state['name'])).sort(),

  addThrowingListeners(name: string): void {
    const fail = () => {
      throw new Error('A listener has failed.');
    };
    const { doc } = noteOf(name);
    doc.on('update', fail);
    doc.getText('text').observe(fail);
    notes.subscribe(({ notUploaded }) => void (notUploaded.length > 0 && fail()));
  },

  snapshot: () => ({
    status: shown.status,
    notUploaded: shown.notUploaded.toSorted(),
    notDownloaded: shown.notDownloaded.toSorted(),
    refused: shown.refused.toSorted(),
    // Not every driver returns `undefined`.
    storageError: shown.storageError ?? null,
  }),
  statusOf: (name: string) => shown.statusOf(name),
  refusalOf: (name: string) => shown.refusalOf(name),
  keepOffline: (versions: Record<string, number | string>) => notes.keepOffline(versions),
  remove: (name: string) => notes.remove(name),
  forget: (options: { discardEdits?: boolean } = {}) => notes.forget(options),
  reopen: () => notes.reopen(),

  providers: () => providers,
  takeUncaught: () => [...new Set(uncaught.splice(0))],
  wouldWarnOnLeaving: () => !dispatchEvent(new Event('beforeunload', { cancelable: true })),
};

/** The providers reconnect sooner than by default, so that an outage costs the tests less time. */
function connectorOf({ kind, url, user, sessionAwareness = true }: Settings, signal: AbortSignal) {
  if (kind === 'y-websocket') {
    const options = { params: { user }, disableBc: true, maxBackoffTime: 250 };
    return (name: string, doc: Y.Doc) => new WebsocketProvider(url, name, doc, options);
  }

  const websocketProvider = new HocuspocusProviderWebsocket({
    url: `${url}?user=${user}`,
    ...{ delay: 250, minDelay: 250, maxDelay: 250 },
  });
  signal.onabort = () => websocketProvider.destroy();
  const token = () => document.cookie;
  return (name: string, document: Y.Doc) =>
    new HocuspocusProvider({ websocketProvider, name, document, token, sessionAwareness });
}

function counted<Provider extends { destroy(): void }>(name: string, provider: Provider): Provider {
  providers.names.push(name);
  providers.liveCount += 1;
  providers.maxLiveCount = Math.max(providers.maxLiveCount, providers.liveCount);

  const destroy = provider.destroy.bind(provider);
  provider.destroy = () => {
    providers.liveCount -= 1;
    provider.destroy = destroy;
    destroy();
  };
  return provider;
}

addEventListener('error', ({ message }) => uncaught.push(message));
addEventListener('unhandledrejection', ({ reason }) => uncaught.push(String(reason)));
Object.assign(globalThis, { app });
