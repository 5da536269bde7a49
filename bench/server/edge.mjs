import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { startWorkerd } from '../../scripts/workerd.mjs';

/** Runs worker.mjs on workerd, behind a proxy that adds `rttMs` to every round trip. */
export async function startEdge(rttMs) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'doyen-server-'));
  const source = { entryPoints: [fileURLToPath(new URL('worker.mjs', import.meta.url))] };
  const options = { folder, source, objects: { ROOMS: 'Room', MINIMAL: 'MinimalRoom' } };
  let workerd = await startWorkerd(options);
  const proxy = net.createServer({ noDelay: true }, (near) => {
    const far = net.connect({ host: '127.0.0.1', port: workerd.port, noDelay: true });
    forward(near, far, rttMs / 2);
    forward(far, near, rttMs / 2);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `ws://127.0.0.1:${proxy.address().port}`,
    /** How many WebSocket messages the objects have received since the last deploy. */
    received: async () => (await fetch(`http://127.0.0.1:${workerd.port}/received`)).json(),
    /** Drops every socket and restarts the objects, which keep their storage. */
    async deploy() {
      await workerd.kill();
      workerd = await startWorkerd(options);
    },
    async close() {
      proxy.close();
      await workerd.kill();
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}

function forward(from, to, delayMs) {
  from.on('data', (data) => setTimeout(() => to.write(data), delayMs));
  from.on('close', () => setTimeout(() => to.end(), delayMs));
  // A deploy resets connections, which the other end learns from the `close` that follows.
  from.on('error', () => undefined);
}
