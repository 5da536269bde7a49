import type { DoyenNode } from '@doyen/core';
import {
  type CallContext,
  type Service,
  type ServiceFactory,
  type SharedState,
  service,
  state,
} from '@doyen/core/service';

/** A line of the table that people edit. */
export interface Item {
  readonly id: number;
  readonly name: string;
  readonly amount: number;
}

/** One of the numbered rows, and the epoch of the leader that has inserted it. */
export interface NumberedRow {
  readonly number: number;
  readonly epoch: number;
}

/** All that is in the database. */
export interface Content {
  readonly items: readonly Item[];
  readonly rows: readonly NumberedRow[];
}

/** Methods that every tab calls, and that the leader runs on the database, as it alone has the files. */
export interface TableMethods {
  add(input: undefined, call: CallContext): Promise<void>;
  change(item: Item, call: CallContext): Promise<void>;
  remove(item: Pick<Item, 'id'>, call: CallContext): Promise<void>;
  /** Removes the numbered rows. */
  clear(input: undefined, call: CallContext): Promise<void>;
  insert(row: Pick<NumberedRow, 'number'>, call: CallContext): Promise<void>;
}

export type Table = Service<TableMethods>;

/**
 * The same for the worker, which may lead, and for its page, which never does and gives `null`. All
 * methods are repeated when the leader is lost: the database recognises the call.
 */
export function tableService(node: DoyenNode, open: ServiceFactory<TableMethods> | null): Table {
  return service(node, 'table', open, { retry: ['add', 'change', 'remove', 'clear', 'insert'] });
}

/** The leader sets this after each change, so that every tab shows the same rows, later ones too. */
export function sharedContent(node: DoyenNode): SharedState<Content> {
  return state<Content>(node, 'content', { items: [], rows: [] });
}
