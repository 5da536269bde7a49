import type * as Y from 'yjs';

/**
 * After a remote update, Yjs deletes formatting marks that have become redundant. The server may
 * keep them, so a user who may only read would have a change that she can never upload.
 */
export function keepRedundantFormatting(doc: Y.Doc): void {
  doc.on('afterTransaction', (transaction) => {
    transaction._needFormattingCleanup = false;
  });
}
