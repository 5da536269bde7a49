import type { DoyenNode } from '@doyen/core';
import {
  type CallContext,
  type Service,
  type ServiceFactory,
  type SharedState,
  service,
  state,
} from '@doyen/core/service';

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

/** Methods that any tab can call and the leader executes. */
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
 * Defines the service. Workers pass a factory; pages never lead, so they pass `null`. Every method
 * is safe to retry after a failover because the database deduplicates calls.
 */
export function tableService(node: DoyenNode, open: ServiceFactory<TableMethods> | null): Table {
  return service(node, 'table', open, { retry: ['add', 'change', 'remove', 'clear', 'insert'] });
}

/** The snapshot that the leader publishes to all tabs after each change. */
export function sharedContent(node: DoyenNode): SharedState<Content> {
  return state<Content>(node, 'content', { items: [], rows: [] });
}
