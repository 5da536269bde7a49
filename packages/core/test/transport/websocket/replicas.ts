import { vi } from 'vitest';
import { type DoyenNode, type JoinOptions, join } from '../../../src/index.ts';
import { type WebSocketTransport, websocket } from '../../../src/transport/websocket/index.ts';

const LATENCY_MS = 2;
const STEP_MS = 50;

/** What the `error` event of a failed connection carries in each runtime. */
export const ERRORS = {
  refused: { code: 'ECONNREFUSED' },
  refusedOverIpv4: {
    code: 'EADDRNOTAVAIL',
    errors: [{ code: 'EADDRNOTAVAIL' }, { code: 'ECONNREFUSED' }],
  },
  refusedInDeno: { code: 19, message: 'failed to connect to WebSocket: tcp connect error' },
  noRoute: { code: 'ENETUNREACH' },
  inBrowser: undefined,
};

export interface Replica {
  readonly url: string;
  readonly transport: WebSocketTransport;
  node?: DoyenNode;
  isWorking: boolean;
  /** `killed` closes its sockets and its port. `vanished` does neither. */
  fate: 'running' | 'killed' | 'vanished';
  /** What it sends or receives before this time is delayed until then. */
  pausedUntil: number;
}

/**
 * Replicas that run the real `websocket()` and one job over simulated sockets. Needs fake timers.
 */
export class Replicas {
  readonly all: Replica[] = [];
  /** What dialing a closed or blocked port reports. */
  error: unknown = ERRORS.refused;
  /** The longest time without a job, and the total time with several, since the cluster settled. */
  gapMs = 0;
  overlapMs = 0;
  /** Decides which replica's address a dialed URL leads to, as DNS or a load balancer does. */
  resolve: (url: string) => string = (url) => url;
  /** What every replica dials. */
  peers: readonly string[];
  /** How long the job takes to stop. */
  lastStepMs = 0;
  readonly faults: string[] = [];
  readonly #detection: NonNullable<JoinOptions['detection']>;
  readonly #urls: string[];
  readonly #sockets = new Set<FakeSocket>();
  #isBlocked: (one: Replica, other: Replica) => boolean = () => false;
  #idleMs = 0;

  constructor(count: number, detection: JoinOptions['detection'] = {}) {
    this.#urls = Array.from({ length: count }, (_, index) => `ws://replica-${index}`);
    this.peers = this.#urls;
    this.#detection = detection;
  }

  /** Starts them in order, so the first one leads and the next ones are its successors. */
  async settle(): Promise<void> {
    for (const url of this.#urls) {
      this.start(url);
      await vi.advanceTimersByTimeAsync(this.all.length === 1 ? 3500 : 230);
    }
    await vi.advanceTimersByTimeAsync(12_000);
  }

  start(url: string): void {
    const connect = (socket: FakeSocket, to: string) => this.#connect(socket, this.resolve(to));
    class WebSocket extends FakeSocket {
      constructor(to: string) {
        super(replica);
        connect(this, to);
      }
    }
    const transport = websocket({ url: this.peers, secret: 'none', WebSocket });
    const replica: Replica = { url, transport, isWorking: false, fate: 'running', pausedUntil: 0 };
    this.all.push(replica);
    void join({ cluster: 'mail', transport, detection: this.#detection }).then((node) => {
      replica.node = node;
      node.addEventListener('fault', ({ message }) => this.faults.push(message));
      return node.leadership.lead(async ({ sleep }) => {
        replica.isWorking = true;
        await sleep(3_600_000).finally(async () => {
          if (this.lastStepMs > 0) await new Promise((end) => setTimeout(end, this.lastStepMs));
          replica.isWorking = false;
        });
      });
    });
  }

  at(index: number): Replica {
    return this.all[index] as Replica;
  }

  get working(): Replica[] {
    return this.all.filter(({ fate, isWorking }) => fate === 'running' && isWorking);
  }

  kill(replica: Replica): void {
    for (const socket of this.#sockets) if (socket.owner === replica) socket.close(1006);
    replica.fate = 'killed';
  }

  /** Resets and then refuses the connections that match in either direction, as a firewall does. */
  block(matches: (one: Replica, other: Replica) => boolean): void {
    this.#isBlocked = (one, other) => matches(one, other) || matches(other, one);
    for (const socket of this.#sockets)
      if (socket.far && this.#isBlocked(socket.owner, socket.far.owner)) socket.close(1006);
  }

  async run(ms: number): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += STEP_MS) {
      await vi.advanceTimersByTimeAsync(STEP_MS);
      this.#idleMs = this.working.length === 0 ? this.#idleMs + STEP_MS : 0;
      this.gapMs = Math.max(this.gapMs, this.#idleMs);
      if (this.working.length > 1) this.overlapMs += STEP_MS;
    }
  }

  #connect(near: FakeSocket, url: string): void {
    const from = near.owner;
    setTimeout(() => {
      const to = this.all.findLast((replica) => replica.url === url);
      if (from.fate !== 'running' || to?.fate === 'vanished') return;
      if (to?.fate !== 'running' || this.#isBlocked(from, to))
        return near.receive('error', { error: this.error });
      const far = new FakeSocket(to);
      [near.far, far.far] = [far, near];
      this.#sockets.add(near).add(far);
      to.transport.accept(far);
    }, LATENCY_MS);
  }
}

class FakeSocket extends EventTarget {
  binaryType = '';
  readyState = 1;
  far: FakeSocket | undefined;
  readonly owner: Replica;

  constructor(owner: Replica) {
    super();
    this.owner = owner;
  }

  send(message: string | Uint8Array): void {
    this.#transmit('message', {
      data: typeof message === 'string' ? message : message.slice().buffer,
    });
  }

  close(code = 1005): void {
    if (this.readyState === 1) this.#transmit('close', { code, reason: '' });
    this.readyState = 3;
  }

  receive(type: string, fields: object): void {
    if (this.owner.fate === 'running') this.dispatchEvent(Object.assign(new Event(type), fields));
  }

  #transmit(type: string, fields: object): void {
    const { far, owner } = this;
    if (!far || owner.fate !== 'running') return;
    const pauseMs = Math.max(0, owner.pausedUntil - Date.now(), far.owner.pausedUntil - Date.now());
    setTimeout(() => far.receive(type, fields), pauseMs + LATENCY_MS);
  }
}
