import { memberlistWindow, retransmitLimit } from './suspicion-window.mjs';
import { SWIM } from './swim.mjs';

/** SWIM with Lifeguard, and the LAN profile of HashiCorp's memberlist. */
export const MEMBERLIST = {
  ...SWIM,
  timeoutMs: 500,
  usesFallback: true,
  maxRumors: 32,
  retransmits: (size) => retransmitLimit(size),
  window: (size, intervalMs) => memberlistWindow(size, { intervalMs }),
  notifiesDead: false,
  /** The score starts at 0, so timeouts grow by at most a factor of eight. */
  maxAwareness: 7,
  gossip: { intervalMs: 200, fanOut: 3, toTheDeadMs: 30_000 },
  syncMs: 30_000,
};
