/** A row in the editable table. */
export interface Item {
  readonly id: number;
  readonly name: string;
  readonly amount: number;
}

/** A numbered row and the epoch in which it was inserted. */
export interface NumberedRow {
  readonly number: number;
  readonly epoch: number;
}

/** A snapshot of the database. */
export interface Content {
  readonly items: readonly Item[];
  readonly rows: readonly NumberedRow[];
}
