import { sharedDocuments } from '@doyen/yjs';
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import { notesPage } from './notes.mjs';

const { url, user } = Object.fromEntries(new URLSearchParams(location.search));
/** One for each run of the factory. */
const signals = [];

const notesOf = sharedDocuments('notes', ({ signal }) => {
  signals.push(signal);
  const websocketProvider = new HocuspocusProviderWebsocket({ url });
  signal.onabort = () => websocketProvider.destroy();
  return (name, document) =>
    new HocuspocusProvider({ websocketProvider, name, document, sessionAwareness: true });
});
const notes = notesOf(user);
// An app shows the status in every tab.
notes.subscribe(() => undefined);

/** Resolves when the current snapshot or a later one passes the test. */
async function when(isMet) {
  const { promise, resolve } = Promise.withResolvers();
  const unsubscribe = notes.subscribe((snapshot) => {
    if (snapshot.status === 'ready' && isMet(snapshot)) resolve();
  });
  await promise;
  unsubscribe();
}

function openNote(name) {
  const { doc, whenLoaded } = notes.open(name);
  return { doc, whenLoaded, whenSynced: () => when(({ statusOf }) => statusOf(name) === 'synced') };
}

globalThis.page = {
  ...notesPage(openNote, notes.read),

  async download(names) {
    await notes.keepOffline(Object.fromEntries(names.map((name) => [name, 1])));
    await when(({ notDownloaded }) => notDownloaded.length === 0);
  },

  listCopies: () => notes.listCopies(),
  upload: () => when(({ notUploaded }) => notUploaded.length === 0),
  isLeader: () => signals.some(({ aborted }) => !aborted),
};
