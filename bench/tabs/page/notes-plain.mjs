import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import { IndexeddbPersistence } from 'y-indexeddb';
import * as Y from 'yjs';
import { notesPage } from './notes.mjs';

/** As many closed notes as `sharedDocuments()` syncs at a time. */
const AT_ONCE = 4;

const { url, user } = Object.fromEntries(new URLSearchParams(location.search));
const websocketProvider = new HocuspocusProviderWebsocket({ url });

function openNote(name) {
  const doc = new Y.Doc();
  const persistence = new IndexeddbPersistence(`${user}/${name}`, doc);
  const provider = new HocuspocusProvider({
    websocketProvider,
    name,
    document: doc,
    sessionAwareness: true,
  });
  const synced = new Promise((resolve) => provider.on('synced', resolve));
  provider.attach();
  doc.once('destroy', () => {
    provider.destroy();
    // The server would close a socket that began with the goodbyes of a hundred notes.
    if (!navigator.onLine) websocketProvider.messageQueue.length = 0;
  });

  const whenLoaded = persistence.whenSynced;
  return { doc, whenLoaded, whenSynced: () => Promise.all([whenLoaded, synced]) };
}

globalThis.page = {
  ...notesPage(openNote, readNote),

  download: (names) => visit(names, (note) => note.whenSynced()),

  /** This app uploads a closed note only by opening it. */
  upload: (names) => visit(names, (note) => note.whenSynced()),
};

async function readNote(name) {
  const doc = new Y.Doc();
  await new IndexeddbPersistence(`${user}/${name}`, doc).whenSynced;
  return doc;
}

async function visit(names, use) {
  const waiting = names.values();
  async function work() {
    for (const name of waiting) {
      const note = openNote(name);
      await use(note);
      note.doc.destroy();
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, work));
}
