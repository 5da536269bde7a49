/// <reference lib="esnext.disposable" preserve="true" />

import type { Awareness } from 'y-protocols/awareness';
import type * as Y from 'yjs';

/**
 * Runs in the leading tab when it needs a socket, and returns a function that creates a provider
 * for a document. A download or a large upload needs a socket of its own, so several runs can
 * overlap. Each one's `signal` aborts when its socket is no longer needed, when the browser comes
 * back online, and after `reopen()`.
 *
 * If either function throws, the error is reported as uncaught, and it is retried with backoff.
 */
export type DocumentsFactory = (context: {
  /** Send this to the server, which must check it against the login. */
  readonly user: string;
  /** Aborts once the providers have been destroyed. Close a socket that they share then. */
  readonly signal: AbortSignal;
}) => (name: string, doc: Y.Doc) => ServerProvider;

/** The options of `sharedDocuments()`. */
export interface DocumentsOptions {
  /**
   * A whole number. Raise it when a release adds content that older editors do not know, and have
   * the server refuse lower numbers.
   *
   * Tabs with different numbers have separate leaders. A higher one reads and uploads what lower
   * ones have stored, whereas a lower one gets newer content only if the server lets it connect.
   * @defaultValue 0
   */
  readonly schemaVersion?: number;
}

/** The provider of Hocuspocus 4, or y-websocket's `WebsocketProvider` with `disableBc: true`. */
export interface ServerProvider {
  readonly awareness: Awareness | null;
  destroy(): void;
}

/** One user's documents. None of its functions needs `this`. */
export interface SharedDocuments {
  /**
   * Opens a document, and returns a new `Y.Doc` each time. Close it with `doc.destroy()`.
   *
   * @param name - The name that the server knows it by.
   * @throws TypeError or RangeError for an invalid name; {@link DoyenError} `left` after
   * `forget()`, `busy` if this tab has 1,000 documents open, or `unsupported` on a server.
   */
  readonly open: (name: string) => OpenDocument;
  /**
   * Reads this device's copy, with its edits, into a `Y.Doc` that is neither synced nor stored. It
   * needs no network or leader, and resolves with `undefined` if there is no copy.
   *
   * @throws TypeError or RangeError for an invalid name; {@link DoyenError} `storage-corrupt` if
   * the copy is damaged, `storage-failed` if the disk cannot be read, or `left` after `forget()`.
   */
  readonly read: (name: string) => Promise<Y.Doc | undefined>;
  /**
   * Lists this device's copies by name, each with a stamp that changes whenever its content does,
   * and sometimes without that. To keep an index, `read()` those whose stamp has changed. It needs
   * no network or leader.
   *
   * @throws {@link DoyenError} `storage-failed` if the disk cannot be read, or `left` after
   * `forget()`.
   */
  readonly listCopies: () => Promise<Map<string, string>>;
  /**
   * Downloads each listed document, and again whenever its version changes. The list replaces the
   * previous one in every tab, and deletes no copy. Resolves once the list is stored, after which
   * `notDownloaded` shows the progress.
   *
   * @param versions - By name, a string or number that your server changes with each edit.
   * @throws TypeError or RangeError for an invalid list, or one of over 10,000 names;
   * {@link DoyenError} `save-failed` if it cannot be stored, or `left` after `forget()`.
   */
  readonly keepOffline: (versions: Readonly<Record<string, string | number>>) => Promise<void>;
  /**
   * Closes a document in every tab, and deletes this device's copy, including edits that are not
   * uploaded. It does not tell the server.
   *
   * @throws TypeError or RangeError for an invalid name; {@link DoyenError} `save-failed` if the
   * copy cannot be deleted, or `left` after `forget()`.
   */
  readonly remove: (name: string) => Promise<void>;
  /**
   * Closes every document in every tab, and deletes the user's copies. Call it at logout, while the
   * login still works, because it first waits up to 5 s for uploads.
   *
   * @throws {@link DoyenError} `save-failed` if an edit is still not uploaded, in which case
   * nothing is closed or deleted, or if the copies cannot be deleted.
   */
  readonly forget: (options?: {
    /**
     * Deletes edits that are not uploaded, without waiting for them.
     * @defaultValue false
     */
    readonly discardEdits?: boolean;
  }) => Promise<void>;
  /**
   * Call this after a login without a page load. It connects again, retries refused documents, and
   * ends this tab's `forgotten` status.
   */
  readonly reopen: () => void;
  /**
   * Calls `listener` now and after each change, and keeps the documents syncing until the returned
   * function is called. This is Svelte's store contract.
   */
  readonly subscribe: (listener: (snapshot: DocumentsSnapshot) => void) => () => void;
  /**
   * Returns the same object until something changes. It follows the other tabs and the server only
   * while this tab has a subscriber, an open document, or something left to upload or download.
   */
  readonly getSnapshot: () => DocumentsSnapshot;
  /** Returns the `starting` snapshot, for server rendering and hydration. */
  readonly getServerSnapshot: () => DocumentsSnapshot;
}

/** A document that this tab has open. Tiptap's carets accept it as their `provider`. */
export interface OpenDocument {
  /** `remove()` and `forget()` destroy it, from any tab. A listener that throws cannot break it. */
  readonly doc: Y.Doc;
  readonly awareness: Awareness;
  /**
   * Resolves when `doc` has this device's copy, if there is one. It needs no network or leader, and
   * never rejects: a failure to read is in `storageError`.
   */
  readonly whenLoaded: Promise<void>;
  /** Calls `doc.destroy()`, for `using`. */
  [Symbol.dispose](): void;
}

/** The state of one user's documents, as a tab sees it. */
export interface DocumentsSnapshot {
  /** While this is `starting`, the lists may be incomplete. It is `forgotten` after `forget()`. */
  readonly status: 'starting' | 'ready' | 'forgotten';
  /** The documents, open or not, with edits that the server has not confirmed, or has lost. */
  readonly notUploaded: readonly string[];
  /** The documents from `keepOffline()` whose copy is missing or outdated. */
  readonly notDownloaded: readonly string[];
  /**
   * The documents that the server has refused, whose edits it has refused, or that exceed 32 MiB.
   * Their copies and edits stay, and they are retried after about 1 s at first and 60 s at most.
   */
  readonly refused: readonly string[];
  /**
   * Why something cannot be stored on this device, or read from it. Edits are still uploaded.
   * Otherwise, it names a document that exceeds 32 MiB, or whose transfer keeps timing out.
   */
  readonly storageError: string | undefined;
  /** Sums up the lists for one document. */
  readonly statusOf: (name: string) => DocumentStatus;
  /** Why a document is in `refused`, or `undefined` if it is not. It is the same in every tab. */
  readonly refusalOf: (name: string) => DocumentRefusal | undefined;
}

/** Why a document is refused. */
export interface DocumentRefusal {
  /**
   * - `denied`: the server has rejected the login or the document, or keeps closing it.
   * - `read-only`: it sends the document, but does not take its edits.
   * - `too-large`: the document exceeds 32 MiB, or an edit exceeds the server's limit for messages.
   */
  readonly kind: 'denied' | 'read-only' | 'too-large';
  /** The first 200 characters of the server's own text, or an empty string. */
  readonly reason: string;
  /** The socket's close code, if that is how the server has refused it. */
  readonly closeCode: number | undefined;
}

/**
 * The first of these that applies to a document:
 *
 * - `refused` or `not-uploaded`: it is in that list.
 * - `not-downloaded`: it is in that list, or this device has no copy of it.
 * - `connecting`: this tab is starting, or has it open and has yet to sync it on this connection.
 * - `synced`: this device has a copy, and nothing is left to do.
 */
export type DocumentStatus =
  'refused' | 'not-uploaded' | 'not-downloaded' | 'connecting' | 'synced';
