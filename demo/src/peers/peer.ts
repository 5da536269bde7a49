import type { Address } from '../address.ts';

/** A message from the page to a peer's worker. */
export type PeerCommand =
  | {
      readonly type: 'join';
      readonly id: string;
      readonly address: Address;
      readonly network: string;
    }
  | { readonly type: 'hang'; readonly ms: number }
  | { readonly type: 'leave' };

export type PeerStatus = 'starting' | 'running' | 'hung' | 'closing' | 'failed' | 'gone';

/** A message from a peer's worker to the page. */
export type PeerReport =
  | { readonly type: 'status'; readonly status: PeerStatus }
  | { readonly type: 'leadership'; readonly isSelf: boolean };

/**
 * Names the `broadcastChannel()` network that links this page to its peers. It is unique to the
 * page, so that other tabs still connect over WebRTC.
 */
export const PEER_NETWORK = `peers-${randomId()}`;

/** Long enough for the other members to notice and carry on. */
const HANG_MS = 15_000;

/** Controls a member of the cluster that runs in a Web Worker. */
export class Peer {
  readonly id = randomId();
  readonly #worker = new Worker(new URL('./peer-worker.ts', import.meta.url), { type: 'module' });
  readonly #onChange: () => void;
  #status: PeerStatus = 'starting';
  #isLeader = false;

  constructor(address: Address, onChange: () => void) {
    this.#onChange = onChange;
    this.#worker.addEventListener('message', ({ data }) => this.#onReport(data));
    this.#worker.addEventListener('error', () => this.#setStatus('failed'));
    this.#send({ type: 'join', id: this.id, address, network: PEER_NETWORK });
  }

  get status(): PeerStatus {
    return this.#status;
  }

  /** Whether the peer itself believes that it leads. */
  get isLeader(): boolean {
    return this.#isLeader && this.#status === 'running';
  }

  /** Leaves the cluster gracefully. */
  close(): void {
    this.#send({ type: 'leave' });
    this.#setStatus('closing');
  }

  /** Terminates the worker without warning. */
  crash(): void {
    this.#setStatus('gone');
  }

  /** Blocks the worker's thread for a while. */
  hang(): void {
    this.#send({ type: 'hang', ms: HANG_MS });
    this.#setStatus('hung');
  }

  #send(command: PeerCommand): void {
    this.#worker.postMessage(command);
  }

  #onReport(report: PeerReport): void {
    if (report.type === 'status') this.#setStatus(report.status);
    else {
      this.#isLeader = report.isSelf;
      this.#onChange();
    }
  }

  #setStatus(status: PeerStatus): void {
    this.#status = status;
    if (status === 'gone' || status === 'failed') this.#worker.terminate();
    this.#onChange();
  }
}

/** `crypto.randomUUID()` is unavailable on a LAN address, which is an insecure context. */
function randomId(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(8));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
