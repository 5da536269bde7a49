import type { SignalingClient } from '../src/internal.ts';

/** Whether every client sees exactly the other given clients. */
export const hasConverged = (clients: readonly SignalingClient[]): boolean =>
  clients.every(({ state, peer, peers }) => {
    const present = [...peers.values()].filter(({ away }) => !away).map((each) => each.peer);
    const others = clients.map((client) => client.peer).filter((id) => id !== peer);
    return state === 'ready' && String(present.sort()) === String(others.sort());
  });
