import type { Progress } from '../protocol.ts';
import type { DocumentRefusal, DocumentStatus, DocumentsSnapshot } from '../types.ts';

/** The status of an open document that is in no list. */
export type OpenStatus = Extract<DocumentStatus, 'not-downloaded' | 'connecting' | 'synced'>;

/** What a tab knows besides the leader's report. */
export interface TabFacts {
  readonly status: DocumentsSnapshot['status'];
  /** The documents with edits that the report may not account for. */
  readonly ahead: readonly string[];
  readonly open: readonly (readonly [name: string, status: OpenStatus])[];
  readonly storageError: string | undefined;
}

type HasCopy = (name: string) => boolean | undefined;

/** Turns reports and a tab's own facts into snapshots, and keeps each until something changes. */
export class Snapshots {
  current = STARTING;
  #description = '';
  #progress: Progress | undefined;
  #hasCopy: HasCopy | undefined;
  #facts = '';

  update(progress: Progress, hasCopy: HasCopy, facts: TabFacts): void {
    // The lists can be long, and most keystrokes change nothing.
    const described = JSON.stringify(facts);
    const hasSameCopies = hasCopy === this.#hasCopy;
    if (progress === this.#progress && hasSameCopies && described === this.#facts) return;
    this.#progress = progress;
    this.#hasCopy = hasCopy;
    this.#facts = described;

    const lists = {
      status: facts.status,
      notUploaded: [...new Set([...progress.notUploaded, ...facts.ahead])],
      notDownloaded: progress.notDownloaded,
      refused: progress.refused,
      storageError: facts.storageError ?? progress.storageError ?? progress.transferError,
    };
    const description = JSON.stringify([lists, facts.open, progress.refusals]);
    if (description === this.#description && hasSameCopies) return;
    this.#description = description;

    const refusals = new Map(
      progress.refused.map((name, index) => [name, progress.refusals?.[index] ?? DENIED]),
    );
    const statusOf = statusesOf(lists, facts.open, hasCopy);
    this.current = { ...lists, statusOf, refusalOf: (name) => refusals.get(name) };
  }
}

function statusesOf(
  lists: Omit<DocumentsSnapshot, 'statusOf' | 'refusalOf'>,
  open: TabFacts['open'],
  hasCopy: HasCopy,
): DocumentsSnapshot['statusOf'] {
  // A later list overrides an earlier one.
  const statuses = new Map<string, DocumentStatus>(open);
  for (const name of lists.notDownloaded) statuses.set(name, 'not-downloaded');
  for (const name of lists.notUploaded) statuses.set(name, 'not-uploaded');
  for (const name of lists.refused) statuses.set(name, 'refused');

  return (name) => {
    const isStored = lists.status === 'ready' ? hasCopy(name) : undefined;
    const otherwise = isStored ? 'synced' : 'not-downloaded';
    return statuses.get(name) ?? (isStored === undefined ? 'connecting' : otherwise);
  };
}

const DENIED: DocumentRefusal = { kind: 'denied', reason: '', closeCode: undefined };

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
  refusalOf: () => undefined,
};
