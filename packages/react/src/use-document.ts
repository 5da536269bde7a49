import { useEffect, useState } from 'react';

/** The part of an open document that the hook uses, so that this package does not need Yjs. */
interface Closable {
  readonly doc: { on(event: 'destroy', listener: () => void): unknown; destroy(): void };
  readonly whenLoaded: Promise<unknown>;
}

/** The part of a user's `sharedDocuments()` that the hook uses. */
interface Documents<Opened> {
  readonly open: (name: string) => Opened;
  readonly subscribe: (listener: (snapshot: DocumentsStatus) => void) => () => void;
}

/** The part of the documents' snapshot that the hook uses. */
interface DocumentsStatus {
  readonly status: string;
  readonly statusOf: (name: string) => string;
}

/**
 * Opens a document of `sharedDocuments()` from `@doyen/yjs`, and closes it on unmount.
 *
 * When an argument changes, the same render returns `null`, never the previous document. An editor
 * that is rendered only for a document therefore remounts for each one.
 *
 * @param documents - One user's documents, or `null` or `undefined` while nobody is logged in.
 * @param name - The document's name, or `null` or `undefined` to open none.
 * @returns The result of `documents.open(name)`, once it has this device's copy. It is `null` until
 * then, during server rendering, from `remove(name)` until the document has been downloaded again,
 * and from `forget()` until `reopen()`.
 * @throws To the nearest error boundary if `open()` throws, as it does for an invalid name.
 * @example
 * const note = useDocument(notesOf(user.id), noteId);
 * return note && <Editor doc={note.doc} />;
 */
export function useDocument<Opened extends Closable>(
  documents: Documents<Opened> | null | undefined,
  name: string | null | undefined,
): Opened | null {
  const [state, setState] = useState<{
    readonly documents: Documents<Opened>;
    readonly name: string;
    readonly outcome: Opened | Error;
  } | null>(null);

  useEffect(() => {
    if (!documents || name === null || name === undefined) return;
    return keepOpen(documents, name, (outcome) =>
      setState(outcome && { documents, name, outcome }),
    );
  }, [documents, name]);

  if (!state || state.documents !== documents || state.name !== name) return null;
  if (state.outcome instanceof Error) throw state.outcome;
  return state.outcome;
}

/** Opens the document now, and again after a login or a download. Returns what closes it. */
function keepOpen<Opened extends Closable>(
  documents: Documents<Opened>,
  name: string,
  report: (outcome: Opened | Error | null) => void,
): () => void {
  let current: Opened | undefined;
  let isLoggedIn = false;

  function open(): void {
    const opened = documents.open(name);
    current = opened;

    // This does not open it again, which would recreate a document that was removed.
    opened.doc.on('destroy', () => {
      current = undefined;
      report(null);
    });
    void opened.whenLoaded.then(() => {
      if (current === opened) report(opened);
    });
  }

  const unsubscribe = documents.subscribe(({ status, statusOf }) => {
    const wasLoggedIn = isLoggedIn;
    isLoggedIn = status !== 'forgotten';
    const isBack = !current && statusOf(name) === 'synced';
    if (!isLoggedIn || (wasLoggedIn && !isBack)) return;

    try {
      open();
    } catch (error) {
      report(error instanceof Error ? error : new Error(String(error)));
    }
  });

  return () => {
    unsubscribe();
    current?.doc.destroy();
    report(null);
  };
}
