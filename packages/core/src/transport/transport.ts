import type { FaultCode } from '../base/fault.ts';
import type { Hint, Lane, Lifecycle, LinkDownReason, SendResult } from '../base/link.ts';
import type { Redeliver } from '../machine/members/redelivery.ts';

export type { Hint, Lane, Lifecycle, LinkDownReason, SendResult };

/**
 * Makes the links of one node to the others, and carries its messages. The core uses no other network.
 *
 * A **link** is one connection to another node. Its key, `peer`, is an opaque string that the
 * transport mints for each link and never uses again: a new connection to the same node gets a new
 * key, so that the late close of an old link cannot down a newer one.
 */
export interface Transport {
  /**
   * Begins to find peers and to make links, until `options.signal` aborts or `close()` is called.
   * Never throws for what the network does: failures show as links that do not come up, and in
   * `discovery`. Throws `DoyenError` when the platform lacks what the transport needs.
   */
  start(handler: TransportHandler, options: TransportStartOptions): void;

  /**
   * Hands one message to a link; whole messages arrive, in order within a lane, or not at all.
   * Never throws. `bytes` must not be changed afterwards.
   */
  send(peer: string, bytes: Uint8Array, lane: Lane): SendResult;

  /** Closes every link cleanly and stops. Idempotent; nothing is reported afterwards. */
  close(): Promise<void>;

  /**
   * Calls back once after at least `delayMs`, in hidden pages too; returns how to cancel. A node times its
   * heartbeats with these timers where its transport has them.
   */
  timer?(callback: () => void, delayMs: number): () => void;

  /** Sends again over another link what one may have lost; see `combine()`. @internal */
  readonly redeliver?: Redeliver;
}

/** The node that starts the transport. */
export interface TransportStartOptions {
  /** Name of the cluster: transports with the same name meet. */
  readonly cluster: string;
  /** Id of this node. */
  readonly id: string;
  /** Random uid of this start of the node. */
  readonly instance: string;
  /** Abort means `close()`. */
  readonly signal: AbortSignal;
}

/** What a transport knows of a link. */
export interface LinkInfo {
  /** Id of the node at the other end, when the transport knows it. The core does not rely on it. */
  readonly id?: string;
  /**
   * What messages over this link cost, compared with other links to the same node. The core sends over the
   * cheapest link that answers, and of equal ones over the fastest. @defaultValue 1
   */
  readonly cost?: number;
}

/** What a transport reports. The runtime implements it; no method throws. */
export interface TransportHandler {
  /** A link is open for both lanes. */
  linkUp(peer: string, info?: LinkInfo): void;
  linkDown(peer: string, why: LinkDownReason): void;
  /** `bytes` must not be changed afterwards: the application gets a view of them. */
  message(peer: string, bytes: Uint8Array): void;
  /** Reports what is known about the node behind a link. `away` may also follow `linkDown(peer, 'closed')`. */
  hint(peer: string, kind: Hint): void;
  /**
   * Discovery has answered, and `pending` of the peers that it named are still being linked. Called
   * again when the number changes. A node that is told `0` and has no link knows that it is alone.
   */
  discovery(pending: number): void;
  /** The transport knows that the page or process of this node stops or goes on (fault injection, tabs). */
  lifecycle(kind: Lifecycle): void;
  /** Reports a problem that does not stop the node. `cause` is the underlying error, if there is one. */
  fault(code: FaultCode, message: string, cause?: unknown): void;
}
