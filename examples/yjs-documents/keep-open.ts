import type { OpenDocument, SharedDocuments } from '@doyen/yjs';

/** Calls `show` with the note once it has arrived, and with `null` when it closes. */
export function keepOpen(
  notes: SharedDocuments,
  name: string,
  show: (note: OpenDocument | null) => void,
) {
  let note: OpenDocument | undefined;
  let isLoaded = false;
  let wasLoggedIn = false;

  function check() {
    const { status, statusOf } = notes.getSnapshot();
    const hasCopy = status === 'ready' && ['synced', 'connecting'].includes(statusOf(name));
    if (note && isLoaded && (hasCopy || note.doc.store.clients.size > 0)) show(note);
  }

  function open() {
    const opened = notes.open(name);
    [note, isLoaded] = [opened, false];
    opened.doc.once('update', check);
    opened.doc.on('destroy', () => {
      note = undefined; // also after remove() or forget()
      show(null);
    });
    void opened.whenLoaded.then(() => {
      isLoaded ||= note === opened;
      check();
    });
  }

  // A removed note opens again only once it has been downloaded.
  const unsubscribe = notes.subscribe(({ status, statusOf }) => {
    const isLoggedIn = status !== 'forgotten';
    if (isLoggedIn && !note && (!wasLoggedIn || statusOf(name) === 'synced')) open();
    wasLoggedIn = isLoggedIn;
    check();
  });

  return () => {
    unsubscribe();
    note?.doc.destroy();
  };
}
