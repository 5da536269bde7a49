import { sharedDocuments } from '@doyen/yjs';
import { WebsocketProvider } from 'y-websocket';
import { crown } from './crown.ts';

const notesOf = sharedDocuments('notes', ({ user, signal }) => {
  // This runs only in the leading tab.
  crown.wearUntil(signal); // only for this page's drawing
  const url = `/sync/${user}`;
  // Called for each note that is open, or has something to sync.
  return (name, doc) => {
    return new WebsocketProvider(url, name, doc, { disableBc: true });
  };
});

export function connect(user: string, redraw: () => void) {
  const notes = notesOf(user);
  notes.subscribe(redraw);
  return {
    // Returns { doc, awareness }. doc.destroy() closes the note.
    open: notes.open,
    // Returns { notUploaded, statusOf }, for closed notes too.
    getSnapshot: notes.getSnapshot,
    // Downloads the notes, so that they also open offline.
    keepOffline: notes.keepOffline,
  };
}
