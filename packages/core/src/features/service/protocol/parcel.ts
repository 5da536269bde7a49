// A large value from a worker goes straight to its caller as a *parcel*, because the leader's page
// would otherwise spend tens of milliseconds deserializing and serializing it (H12). The reply
// still travels in the session, with a *ticket* in place of the value. This is the claim check
// pattern: order, at-most-once delivery and the check for a stale leader all remain the session's.

import { type Attempt, isCount } from './messages.ts';

/** Where the parcels of one attempt go. */
export interface ReturnAddress extends Attempt {
  /** The name of the caller's BroadcastChannel. */
  readonly channel: string;
}

export interface Parcel extends Attempt {
  /** Counts a worker's parcels from 1. */
  readonly parcelId: number;
  readonly value: unknown;
}

export function parcelChannelOf(instance: string): string {
  return `doyen-parcels/${instance}`;
}

export function isParcel(data: unknown): data is Parcel {
  const { callId, epoch, activation, parcelId } = Object(data);
  return [callId, epoch, activation, parcelId].every(isCount) && 'value' in (data as object);
}
