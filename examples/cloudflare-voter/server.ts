import type { Server } from 'node:http';
import { createSignalingServer } from '@doyen/signaling/node';

/** Introduces the browsers to each other. It never sees the state. */
export function attach(server: Server): void {
  const { STUN } = process.env; // needed outside a private network
  createSignalingServer(STUN ? { iceServers: [{ urls: STUN }] } : {}).attach(server);
}
