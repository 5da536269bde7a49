import type { Order, Snapshot } from './api.ts';
import { Tally } from './tally.ts';

export type Fault = 'closed' | 'crashed' | 'hung';

/** A message from the page to a member's worker. */
export type Command = { readonly type: 'close' } | { readonly type: 'hang'; readonly ms: number };

/** A message from a member's worker to the page. */
export type Report =
  | { readonly type: 'snapshot'; readonly snapshot: Snapshot }
  | { readonly type: 'order'; readonly order: Order }
  | { readonly type: 'state'; readonly isLeader: boolean; readonly isReady: boolean }
  | { readonly type: 'resumed' };

/** What every page knows about a member. */
export interface MemberState {
  readonly id: string;
  readonly name: string;
  readonly status: 'starting' | 'running' | Fault;
  readonly isLeader: boolean;
  /** Whether the socket is open, as far as this member knows. */
  readonly isReady: boolean;
  /** When any of the above last changed, from `Date.now()`. */
  readonly since: number;
}

/** Long enough for the visitor to see that the member was gone. */
const RESTART_MS = 2_500;
/** Long enough to see a successor's socket beside the old one. That takes longer without locks. */
const HANG_MS = navigator.locks ? 10_000 : 13_000;

/** Runs a member in a worker, and restarts it after it has closed or crashed. */
export class Member {
  state: MemberState;
  tally = new Tally();
  readonly #browser: string;
  readonly #onChange: () => void;
  #worker: Worker | undefined;

  constructor(browser: string, id: string, name: string, onChange: () => void) {
    this.state = { id, name, status: 'starting', isLeader: false, isReady: false, since: 0 };
    this.#browser = browser;
    this.#onChange = onChange;
    this.#start();
  }

  inject(fault: Fault): void {
    if (this.state.status !== 'running') return;
    if (fault === 'hung') this.#send({ type: 'hang', ms: HANG_MS });
    else {
      if (fault === 'closed') this.#send({ type: 'close' });
      else this.#worker?.terminate();
      this.#restartLater();
    }
    this.#update({ status: fault, isLeader: false, isReady: false });
  }

  stop(): void {
    this.#worker?.terminate();
  }

  #start(): void {
    this.stop();
    this.#worker = new Worker(new URL('./member-worker.ts', import.meta.url), {
      type: 'module',
      name: `browser=${this.#browser}&member=${this.state.id}`,
    });
    this.#worker.onmessage = ({ data }) => this.#onReport(data);
    // The script cannot load while the server is gone.
    this.#worker.onerror = () => {
      this.#restartLater();
      this.#update({ status: 'starting', isLeader: false, isReady: false });
    };
    this.tally = new Tally();
  }

  #restartLater(): void {
    if (this.#worker) this.#worker.onmessage = this.#worker.onerror = null;
    setTimeout(() => {
      this.#start();
      this.#update({ status: 'starting' });
    }, RESTART_MS);
  }

  #onReport(report: Report): void {
    if (report.type === 'snapshot') {
      this.tally.load(report.snapshot);
      this.#onChange();
    } else if (report.type === 'order') {
      this.tally.add(report.order);
      this.#onChange();
    } else if (report.type === 'resumed') this.#update({ status: 'running' });
    // A report that was sent just before a hang must not end it.
    else if (this.state.status !== 'hung')
      this.#update({ status: 'running', isLeader: report.isLeader, isReady: report.isReady });
  }

  #update(change: Partial<MemberState>): void {
    this.state = { ...this.state, ...change, since: Date.now() };
    this.#onChange();
  }

  #send(command: Command): void {
    this.#worker?.postMessage(command);
  }
}
