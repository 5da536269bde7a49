import { formatValue } from '@doyen/core/internal';
import type * as Y from 'yjs';
import { reportThrown } from '../../base/guard-listeners.ts';

/** Reports the first edit to a subdocument, which would be lost while its parent says `synced`. */
export function watchSubdocuments(name: string, doc: Y.Doc): void {
  let hasReported = false;
  const report = (): void => {
    if (hasReported) return;
    hasReported = true;
    const message = `sharedDocuments(): a subdocument of ${formatValue(name)} was edited, but subdocuments are neither stored nor synced. Keep its name in ${formatValue(name)} instead, and open() it like any other document.`;
    reportThrown(new TypeError(message));
  };

  doc.on('subdocs', ({ added }) => {
    for (const subdocument of added) {
      if (subdocument.store.clients.size > 0) report();
      subdocument.on('afterTransaction', ({ local, changed }) => {
        if (local && changed.size > 0) report();
      });
    }
  });
}
