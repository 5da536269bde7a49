import type { DoyenNode } from '@doyen/core';
import type { SharedState } from '@doyen/core/service';
import { join } from '@doyen/core/tabs';
import { FaultLog } from '../editor/fault-log.ts';
import { type Content, sharedContent, type Table, tableService } from './table-service.ts';
import type { WorkerStart } from './table-worker.ts';

/** A message on this channel makes a tab terminate its worker and reload. */
const KILL = 'kill';

/**
 * Pairs the page's node, which only calls the leader, with a worker that is a candidate. Dispatches
 * `change` when the page needs to render.
 */
export class TableTab extends EventTarget {
  readonly node: DoyenNode;
  readonly table: Table;
  readonly content: SharedState<Content>;
  readonly faults = new FaultLog();
  readonly #cluster: string;
  #worker: Worker | null = null;
  #workerCount = 0;

  static async open(cluster: string): Promise<TableTab> {
    return new TableTab(await join({ cluster, candidate: false }), cluster);
  }

  private constructor(node: DoyenNode, cluster: string) {
    super();
    this.node = node;
    this.#cluster = cluster;
    this.table = tableService(node, null);
    this.content = sharedContent(node);
    this.#listen();
    this.#startWorker();
  }

  /** Id of the tab whose worker leads. */
  get leader(): string | null {
    const { current } = this.node.leadership;
    return current && tabOf(current.id);
  }

  /** Kills the leader's tab without warning. If that is this tab, only its worker restarts. */
  killLeader(): void {
    const { leader } = this;
    if (leader === this.node.id) this.#startWorker();
    else if (leader !== null) this.node.channel(KILL).send(leader, new Uint8Array());
  }

  /** Adds an error to the fault log. */
  logFault(error: unknown): void {
    const { name, message } = error as Error;
    this.faults.add((error as { code?: string }).code ?? name, message);
    this.#changed();
  }

  #listen(): void {
    const { node } = this;
    const changed = () => this.#changed();
    const events = ['memberjoin', 'membersuspect', 'memberalive', 'memberleave'] as const;
    for (const type of events) node.addEventListener(type, changed);
    node.addEventListener('statechange', changed);
    node.addEventListener('fault', ({ code, message }) => {
      this.faults.add(code, message);
      changed();
    });
    node.leadership.addEventListener('change', ({ previous }) => {
      // The worker lost leadership and may be hung. Terminating it unlocks the files for the next
      // leader.
      if (previous?.id === this.#workerId) this.#startWorker();
      changed();
    });
    node.channel(KILL).addEventListener('message', () => {
      this.#worker?.terminate();
      location.reload();
    });
    this.content.subscribe(changed);
  }

  get #workerId(): string {
    return `${this.node.id}/${this.#workerCount}`;
  }

  /** Starts a worker, terminating the previous one. */
  #startWorker(): void {
    this.#worker?.terminate();
    this.#workerCount += 1;
    this.#worker = new Worker(new URL('./table-worker.ts', import.meta.url), { type: 'module' });
    this.#worker.addEventListener('error', ({ message }) => this.logFault(new Error(message)));
    const start: WorkerStart = { cluster: this.#cluster, id: this.#workerId };
    this.#worker.postMessage(start);
  }

  #changed(): void {
    this.dispatchEvent(new Event('change'));
  }
}

/** Returns the tab ID for a member. A worker's ID is prefixed with its page's ID. */
export function tabOf(id: string): string {
  return id.split('/')[0] ?? id;
}
