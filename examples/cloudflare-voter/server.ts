import type { Server } from 'node:http';
import { createSignalingServer } from '@doyen/signaling/node';

/** Introduces the browsers to each other. It never sees the state. */
export function attach(server: Server): void {
  createSignalingServer().attach(server);
}
