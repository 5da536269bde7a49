import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { startWorkerd } from '../../test-support/programs/workerd.mjs';

/** Runs worker.mjs on workerd, behind a proxy that adds `rttMs` to every round trip. */
export async function startEdge(rttMs) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'doyen-server-'));
  const source = { entryPoints: [fileURLToPath(new URL('worker.mjs', import.meta.url))] };
  const options = { folder, source, objects: { ROOMS: 'Room', MINIMAL: 'MinimalRoom' } };
  let workerd = await startWorkerd(options);
  const openProxy = () => startProxy(() => workerd.port, rttMs);
  const proxy = await openProxy();
  const read = async (name) => (await fetch(`http://127.0.0.1:${workerd.port}/${name}`)).json();
  return {
    url: proxy.url,
    /** Opens another route to the objects, which the caller must close. */
    openProxy,
    /** How many WebSocket messages the objects have received since the last deploy. */
    received: () => read('received'),
    /** When a `durableRoom()` was last constructed, which includes waking from hibernation. */
    startedAt: () => read('started-at'),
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

async function startProxy(getPort, rttMs) {
  let isSilent = false;
  const sockets = new Set();
  const deliver = (act) => isSilent || setTimeout(act, rttMs / 2);
  function forward(from, to) {
    sockets.add(from);
    from.on('data', (data) => deliver(() => to.write(data)));
    from.on('close', () => {
      sockets.delete(from);
      deliver(() => to.end());
    });
    // A deploy resets connections, which the other end learns from the `close` that follows.
    from.on('error', () => undefined);
  }
  const proxy = net.createServer({ noDelay: true }, (near) => {
    const far = net.connect({ host: '127.0.0.1', port: getPort(), noDelay: true });
    forward(near, far);
    forward(far, near);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `ws://127.0.0.1:${proxy.address().port}`,
    /** Stops forwarding anything, even that a connection has closed. */
    silence() {
      isSilent = true;
    },
    close() {
      proxy.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
