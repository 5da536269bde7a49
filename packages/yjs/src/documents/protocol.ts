// A tab sends its requests in numbered batches, and gets every notice on one topic of its own. A
// report therefore accounts for each earlier notice, and for each request up to `handled`. Nothing
// is resent: after a gap, the tab opens its documents again. Readers skip unknown types and fields.
import type { RowKey } from './row-keys.ts';
import type { DocumentRefusal } from './types.ts';

/** Names one `open()`. It is also the id of that document's cursor. */
export type Client = number;

interface Address {
  readonly name: string;
  readonly client: Client;
}

export type Request =
  | (Address & {
      readonly type: 'open';
      readonly generation: number;
      readonly stateVector: Uint8Array;
    })
  | (Address & { readonly type: 'close' })
  | (Address & {
      readonly type: 'edit';
      readonly generation: number;
      readonly update: Uint8Array;
      /** The row in which the tab is storing it. */
      readonly key: RowKey;
    })
  | (Address & { readonly type: 'cursor'; readonly update: Uint8Array })
  | { readonly type: 'remove'; readonly name: string; readonly generation: number }
  /** Asks the leader to look on the disk for work. */
  | { readonly type: 'survey' }
  /** Ends the backoffs. Without `force`, it leaves working connections alone. */
  | { readonly type: 'reconnect'; readonly force: boolean };

export interface Batch {
  /** The tab's topic. */
  readonly tab: string;
  readonly requests: readonly Request[];
  /** The number of the last request. */
  readonly sequence: number;
}

/** `isEdit` means that the server may lack the update, which the last report need not show. */
export type DocumentNotice =
  /** Answers `open` with what the tab lacks, and a Yjs snapshot of what the leader has. */
  | {
      readonly type: 'opened';
      readonly generation: number;
      readonly update: Uint8Array;
      readonly snapshot: Uint8Array;
      readonly isEdit: boolean;
    }
  | { readonly type: 'update'; readonly update: Uint8Array; readonly isEdit: boolean }
  | { readonly type: 'cursors'; readonly update: Uint8Array }
  | { readonly type: 'cursors-left'; readonly clients: Client[] }
  /** Asks for the document's own cursor, with a new clock. */
  | { readonly type: 'announce' }
  | { readonly type: 'removed' };

export type Notice = (DocumentNotice & { readonly client: Client }) | Report;

/** It leaves out what is unchanged. */
export interface Report {
  readonly type: 'report';
  readonly handled: number;
  readonly progress: Progress | undefined;
  /** The documents that this device has stored. */
  readonly copies?: readonly string[] | undefined;
}

export interface Progress {
  readonly notUploaded: readonly string[];
  readonly notDownloaded: readonly string[];
  /** The documents whose edits the leader is writing, or has failed to write. */
  readonly notStored: readonly string[];
  readonly refused: readonly string[];
  /** In the order of `refused`. A leader of Doyen 0.5 sends neither these nor `copies`. */
  readonly refusals?: readonly DocumentRefusal[];
  /** The open documents that have synced on a connection that still works. */
  readonly connected: readonly string[];
  readonly storageError: string | undefined;
  /** Why a document cannot cross the link. Unlike a storage error, that puts no edit at risk. */
  readonly transferError?: string | undefined;
  /** Whether the leader must keep a socket open for a server that may be loading a document. */
  readonly isLoading?: boolean;
}

export interface LeaderApi {
  deliver(batch: Batch): Promise<void>;
}
