import { IndexeddbPersistence } from 'y-indexeddb';
import type * as Y from 'yjs';

/** Once the browser closes its database, y-indexeddb throws at every edit. This warns once. */
export function keepCopy(name: string, doc: Y.Doc) {
  const copy = new IndexeddbPersistence(name, doc);
  doc.off('update', copy._storeUpdate);
  doc.on('update', function store(update, origin) {
    try {
      copy._storeUpdate(update, origin);
    } catch (error) {
      doc.off('update', store); // reopening the database would undo a logout's deletion
      console.warn('This browser no longer keeps a copy of the document.', error);
    }
  });
  return copy;
}
