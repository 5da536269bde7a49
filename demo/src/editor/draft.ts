/** Where an editor left off. `sharedDocuments()` keeps the notes themselves. */
export interface Draft {
  /** Determines the editor's name and color. */
  readonly seat: number;
  /** The name of the open note, or `null` if the editor shows the list. */
  readonly note?: string | null;
  readonly cursor?: number | undefined;
  /** The IDs of this editor's most recent nodes. */
  readonly formerIds?: readonly string[];
}
