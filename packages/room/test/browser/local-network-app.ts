// Records the faults of each kind of socket, which Doyen logs if nobody listens for them.
import { join } from '@doyen/core';
import { websocket } from '@doyen/core/websocket';
import { createSecret, webrtc } from '@doyen/webrtc';
import { joinRoom } from '../../src/index.ts';

const secret = createSecret();
const cluster = 'office';

const app = {
  warnings: [] as string[],
  connect: {
    signaling: (url: string) => join({ cluster, transport: webrtc({ signaling: url, secret }) }),
    websocket: (url: string) => join({ cluster, transport: websocket({ url, secret }) }),
    server: (url: string) => joinRoom({ cluster, secret, server: url, initial: {}, actions: {} }),
  },
};

console.warn = (...parts) => app.warnings.push(parts.join(' '));
Object.assign(globalThis, { app });

export type App = typeof app;
