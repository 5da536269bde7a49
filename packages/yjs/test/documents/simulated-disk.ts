// The part of IndexedDB that the documents use, in virtual time. Like a browser's, it commits a
// transaction without the page's help, and its events wait for a page that hangs.
import type { Simulation } from '@doyen/core/testing';
import { currentTab, runAs } from '../virtual-platform.ts';

type Table = Map<string, { key; value }>;

export class SimulatedDisk {
  readonly databases = new Map<string, Map<string, Table>>();
  /** A full disk rejects every transaction that has a `put()`. */
  isFull = false;
  /** A nearly full one rejects only a transaction with a larger value than this. */
  roomBytes = Infinity;
  isUnreadable = false;
  /** How many rows have been written or read. */
  rowCount = 0;
  writtenBytes = 0;
  transactionCount = 0;
  readonly IDBKeyRange = {
    bound: (low, high, _isLowOpen, isHighOpen) => ({
      includes: (key) => compare(key, low) >= 0 && compare(key, high) < (isHighOpen ? 0 : 1),
    }),
  };
  readonly indexedDB = {
    open: (name: string) => this.#open(name),
    deleteDatabase: (name: string) => this.#delete(name),
  };
  readonly #sim: Simulation;
  readonly #connections = new Set<{ name: string; tab: string; onclose?; onversionchange? }>();
  readonly #crashed = new Set<string>();
  /** Requests to open or delete, which wait in line. Each returns whether it has finished. */
  readonly #line: (() => boolean)[] = [];

  constructor(sim: Simulation) {
    this.#sim = sim;
  }

  /** A tab that crashes loses the transactions that it has just begun. */
  onTabEnd(tab: string, { isCrash }): void {
    if (isCrash) this.#crashed.add(tab);
    for (const each of this.#connections) if (each.tab === tab) this.#connections.delete(each);
    this.#advance();
  }

  clear(): void {
    this.databases.clear();
    for (const connection of this.#connections)
      this.#emit(connection.tab, () => connection.onclose?.());
    this.#connections.clear();
    this.#advance();
  }

  rows(table: string) {
    return [...this.databases.values()].flatMap((tables) => [
      ...(tables.get(table)?.values() ?? []),
    ]);
  }

  /** The size of the documents' rows. */
  get storedBytes(): number {
    const rows = [...this.rows('copies'), ...this.rows('edits')];
    return rows.reduce((sum, { value }) => sum + value.length, 0);
  }

  #open(name: string) {
    const tab = currentTab();
    const request = {} as { result; onsuccess; onupgradeneeded };
    this.#enqueue(() => {
      if (!this.#sim.running.includes(tab)) return true;
      const isNew = !this.databases.has(name);
      const tables = this.databases.get(name) ?? new Map();
      this.databases.set(name, tables);
      const connection = {
        ...{ name, tab },
        createObjectStore: (table) => tables.set(table, new Map()),
        transaction: () => this.#transaction(connection, tables),
        close: () => this.#connections.delete(connection) && this.#advance(),
      };
      this.#connections.add(connection);
      request.result = connection;
      if (isNew) request.onupgradeneeded();
      this.#emit(tab, () => request.onsuccess());
      return true;
    });
    return request;
  }

  #delete(name: string) {
    const tab = currentTab();
    const request = {} as { onsuccess };
    const told = new Set();
    this.#enqueue(() => {
      const open = [...this.#connections].filter((connection) => connection.name === name);
      for (const connection of open.filter((each) => !told.has(each))) {
        told.add(connection);
        this.#emit(connection.tab, () => connection.onversionchange?.({ newVersion: null }));
      }
      if (open.length > 0) return false;
      this.databases.delete(name);
      this.#emit(tab, () => request.onsuccess());
      return true;
    });
    return request;
  }

  #transaction(connection, tables: Map<string, Table>) {
    if (!this.#connections.has(connection)) throw new DOMException('', 'InvalidStateError');
    this.transactionCount += 1;
    const steps: (() => void)[] = [];
    let isOverQuota = false;
    const request = (run: () => unknown) => {
      const result = { readyState: 'done', error: null, result: undefined as unknown };
      steps.push(() => (result.result = structuredClone(run())));
      return result;
    };

    const transaction = {
      error: null as unknown,
      oncomplete: () => undefined,
      onabort: () => undefined,
      objectStore: (name: string) => {
        const table = tables.get(name) as Table;
        const select = (range?) => {
          const rows = [...table.values()].filter(({ key }) => !range || range.includes(key));
          this.rowCount += rows.length;
          return rows.sort((one, other) => compare(one.key, other.key));
        };
        return {
          get: (key) => request(() => table.get(idOf(key))?.value),
          getAll: (range) => request(() => select(range).map(({ value }) => value)),
          getAllKeys: (range) => request(() => select(range).map(({ key }) => key)),
          clear: () => request(() => table.clear()),
          delete: (target) =>
            request(() => {
              const isRange = typeof target === 'object' && !Array.isArray(target);
              const keys = isRange ? select(target).map(({ key }) => key) : [target];
              for (const key of keys) table.delete(idOf(key));
            }),
          put: (value, key) => {
            const row = structuredClone({ key, value });
            isOverQuota ||= this.isFull || value.length > this.roomBytes;
            this.rowCount += 1;
            this.writtenBytes += value.length ?? 0;
            return request(() => void table.set(idOf(key), row));
          },
        };
      },
      commit: async () => {
        await this.#sim.sleep(DISK_MS);
        if (this.#crashed.has(connection.tab)) return;
        if (isOverQuota) transaction.error = new DOMException('', 'QuotaExceededError');
        else if (this.isUnreadable) transaction.error = new DOMException('', 'UnknownError');
        else for (const step of steps) step();
        this.#emit(connection.tab, () =>
          transaction.error ? transaction.onabort() : transaction.oncomplete(),
        );
      },
    };
    return transaction;
  }

  #enqueue(request: () => boolean): void {
    this.#line.push(request);
    this.#advance();
  }

  #advance(): void {
    void this.#sim.sleep(DISK_MS).then(() => {
      while (this.#line[0]?.()) this.#line.shift();
    });
  }

  #emit(tab: string, event: () => void): void {
    if (!this.#sim.running.includes(tab)) return;
    void this.#sim.sleep(0, { node: tab }).then(() => runAs(tab, event));
  }
}

const idOf = (key) => JSON.stringify([key].flat().map(String));

/** Numbers sort before strings, and strings before arrays. */
function compare(one, other): number {
  const rankOf = (key) => ['number', 'string', 'object'].indexOf(typeof key);
  if (rankOf(one) !== rankOf(other)) return rankOf(one) - rankOf(other);
  if (!Array.isArray(one)) return one === other ? 0 : one < other ? -1 : 1;

  for (let index = 0; index < Math.min(one.length, other.length); index++) {
    const order = compare(one[index], other[index]);
    if (order !== 0) return order;
  }
  return one.length - other.length;
}

export const DISK_MS = 3;
