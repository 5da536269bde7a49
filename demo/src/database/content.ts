/** A row in the editable table. */
export interface Item {
  readonly id: number;
  readonly name: string;
  readonly amount: number;
}

/** Has only the field that was edited, so that another tab's edit of the other one stays. */
export type ItemChange = Pick<Item, 'id'> & Partial<Item>;

export const MAX_AMOUNT = 999;

/** @throws if a visitor's quantity is out of range. */
export function checkAmount(amount: number): void {
  if (Number.isInteger(amount) && amount >= 0 && amount <= MAX_AMOUNT) return;
  throw new Error(`A quantity must be a whole number from 0 to ${MAX_AMOUNT}.`);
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
