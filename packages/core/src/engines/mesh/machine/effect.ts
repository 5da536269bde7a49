import type { ClusterEvent } from '../../../base/cluster-event.ts';
import type { Lane } from '../../../base/link.ts';

/** An action that the driver executes for the machine after an input. */
export type Effect = SendEffect | StoreEffect | MachineEvent;

export interface SendEffect {
  readonly type: 'send';
  /** Key of the link, as the transport reported it. */
  readonly peer: string;
  readonly lane: Lane;
  readonly bytes: Uint8Array;
}

/** The driver durably replaces the stored record with `bytes`, then calls `stored(ticket)`. */
export interface StoreEffect {
  readonly type: 'store';
  readonly ticket: number;
  readonly bytes: Uint8Array;
}

/** Events that the driver handles, or forwards to the application. */
export type MachineEvent =
  | ClusterEvent
  /** A transfer finished. `ok` is whether the target took over. */
  | { readonly type: 'transferdone'; readonly ok: boolean }
  /** The driver durably stores this epoch or a later one, then calls `DurableEpoch.stored()`. */
  | { readonly type: 'epochdue'; readonly epoch: number }
  /** The voters or this node's role changed. The driver reads both from the election. */
  | { readonly type: 'voterschange' };
