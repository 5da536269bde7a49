import { combine, type DoyenNode, join, type Transport } from '@doyen/core';
import { type FaultyTransport, faults } from '@doyen/core/testing';
import { broadcastChannel } from '@doyen/core/transport';
import { webrtc } from '@doyen/webrtc';
import type { Address } from './address.ts';
import { Computation } from './computation/computation.ts';
import { PEER_NETWORK } from './peers/peer.ts';
import { WorkerRenderer } from './rendering/worker-renderer.ts';

/** Every condition except `running` and `frozen` is final. */
export type Condition = 'running' | 'frozen' | 'crashed' | 'left' | 'failed';

/**
 * This tab's node, its share of the computation, and its fault injection controls. Dispatches
 * `change` when the page needs to render.
 */
export class Tab extends EventTarget {
  readonly node: DoyenNode;
  readonly address: Address;
  readonly computation: Computation;
  readonly #faults: FaultyTransport;
  readonly #renderer = new WorkerRenderer();
  readonly #work = new AbortController();
  readonly #cuts = new Set<string>();
  /** The node's latest fault or error. Cleared when a member joins. */
  problem: string | null = null;

  static async join(address: Address): Promise<Tab> {
    const transport = faults(
      combine(transportTo(address), broadcastChannel({ name: PEER_NETWORK })),
    );
    const node = await join({ cluster: address.cluster, transport });
    return new Tab(node, transport, address);
  }

  private constructor(node: DoyenNode, transport: FaultyTransport, address: Address) {
    super();
    this.node = node;
    this.address = address;
    this.#faults = transport;
    this.computation = new Computation(node, address.picture);
    void this.computation.contribute(
      (picture, tile) => this.#renderer.render(picture, tile),
      this.#work.signal,
    );
    this.#listen();
  }

  get condition(): Condition {
    const { state } = this.node;
    return state === 'left' || state === 'failed' ? state : this.#faults.condition;
  }

  isCut(member: string): boolean {
    return this.#cuts.has(member);
  }

  /** Leaves gracefully, which notifies the other members immediately. */
  async leave(): Promise<void> {
    this.#stop();
    await this.node.leave();
    this.#changed();
  }

  /** Simulates a killed process by going silent. */
  crash(): void {
    this.#faults.crash();
    this.#stop();
    // The node is still running locally, so keep it from electing itself. Peers do not see this.
    this.node.leadership.setCandidacy(false);
    this.#changed();
  }

  /** Drops all traffic on the direct link to a member, in both directions. */
  cut(member: string): void {
    this.#faults.cut(member);
    this.#cuts.add(member);
    this.#changed();
  }

  restore(member: string): void {
    this.#faults.join(member);
    this.#cuts.delete(member);
    this.#changed();
  }

  /** Simulates a frozen background tab: work pauses and messages queue up. */
  freeze(): void {
    this.#faults.freeze();
    this.#renderer.pause();
    this.#changed();
  }

  thaw(): void {
    this.#faults.thaw();
    this.#renderer.resume();
    this.#changed();
  }

  #stop(): void {
    this.#work.abort();
    this.#renderer.close();
  }

  #listen(): void {
    const changed = () => this.#changed();
    const events = [
      'memberjoin',
      'membersuspect',
      'memberalive',
      'memberupdate',
      'memberleave',
      'linkchange',
    ] as const;
    for (const type of events) this.node.addEventListener(type, changed);
    this.node.leadership.addEventListener('change', changed);
    this.node.addEventListener('statechange', ({ state, error }) => {
      if (error) this.problem = error.message;
      if (state === 'left' || state === 'failed') this.#stop();
      changed();
    });
    this.node.addEventListener('memberjoin', () => {
      this.problem = null;
    });
    this.node.addEventListener('fault', ({ code, message }) => {
      // Expected on a LAN address, where it only delays the detection of a crashed peer.
      if (code === 'no-web-locks') return;
      this.problem = `${new Date().toLocaleTimeString([], { hour12: false })}: ${message}`;
      changed();
    });
  }

  #changed(): void {
    this.dispatchEvent(new Event('change'));
  }
}

function transportTo({ signaling, secret }: Address): Transport {
  if (secret === null) return webrtc({ signaling });
  try {
    return webrtc({ signaling, secret });
  } catch (cause) {
    // The page builds the signaling URL itself, so only the secret can be invalid.
    throw new Error(BROKEN_LINK, { cause });
  }
}

const BROKEN_LINK =
  'This private room link is damaged or incomplete. Copy the whole link, or ask for a new one.';
