import type { Progress } from '../protocol.ts';
import type { DocumentStatus, DocumentsSnapshot } from '../types.ts';

/** What a tab knows besides the leader's report. */
export interface TabFacts {
  readonly status: DocumentsSnapshot['status'];
  /** The documents with edits that the report may not account for. */
  readonly ahead: readonly string[];
  /** The open documents that have no working connection. */
  readonly connecting: readonly string[];
  readonly storageError: string | undefined;
}

/** Turns reports and a tab's own facts into snapshots, and keeps each until something changes. */
export class Snapshots {
  current = STARTING;
  #description = '';
  #progress: Progress | undefined;
  #facts = '';

  update(progress: Progress, facts: TabFacts): void {
    // The lists can be long, and most keystrokes change nothing.
    const described = JSON.stringify(facts);
    if (progress === this.#progress && described === this.#facts) return;
    this.#progress = progress;
    this.#facts = described;

    const lists = {
      status: facts.status,
      notUploaded: [...new Set([...progress.notUploaded, ...facts.ahead])],
      notDownloaded: progress.notDownloaded,
      refused: progress.refused,
      storageError: facts.storageError ?? progress.storageError ?? progress.transferError,
    };
    const description = JSON.stringify([lists, facts.connecting]);
    if (description !== this.#description) this.current = snapshotOf(lists, facts.connecting);
    this.#description = description;
  }
}

function snapshotOf(
  lists: Omit<DocumentsSnapshot, 'statusOf'>,
  connecting: readonly string[],
): DocumentsSnapshot {
  // A later list overrides an earlier one.
  const statuses = new Map<string, DocumentStatus>();
  for (const name of connecting) statuses.set(name, 'connecting');
  for (const name of lists.notDownloaded) statuses.set(name, 'not-downloaded');
  for (const name of lists.notUploaded) statuses.set(name, 'not-uploaded');
  for (const name of lists.refused) statuses.set(name, 'refused');

  const otherwise = lists.status === 'ready' ? 'synced' : 'connecting';
  return { ...lists, statusOf: (name) => statuses.get(name) ?? otherwise };
}

export const NO_PROGRESS: Progress = {
  notUploaded: [],
  notDownloaded: [],
  refused: [],
  connected: [],
  notStored: [],
  storageError: undefined,
};

export const STARTING: DocumentsSnapshot = {
  status: 'starting',
  notUploaded: [],
  notDownloaded: [],
  refused: [],
  storageError: undefined,
  statusOf: () => 'connecting',
};
