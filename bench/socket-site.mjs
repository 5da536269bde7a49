import { createServer } from 'node:http';
import { join } from '@doyen/core';
import { websocket } from '@doyen/core/websocket';
import { WebSocketServer } from 'ws';
import { bundle } from './sizes.mjs';

/** As in the demo, the URL fragment is the cluster name. */
const PAGE = `
  import { join } from '@doyen/core';
  import { websocket } from '@doyen/core/websocket';

  const cluster = location.hash.slice(1);
  const url = 'ws://' + location.host + '/' + cluster;
  globalThis.doyen = await join({ cluster, transport: websocket({ url, secret: 'none' }) });
`;

/** Serves a page that uses only `websocket()`, and runs one relay member per cluster. */
export async function startSocketSite() {
  const { outputFiles } = await bundle([PAGE], { hasLateParts: true });
  const http = createServer((_request, response) => {
    response.setHeader('content-type', 'text/html');
    response.end(
      `<!doctype html><title>Benchmark</title><script type="module">${outputFiles[0].text}</script>`,
    );
  });
  /** Relay members by URL path. */
  const listeners = new Map();
  new WebSocketServer({ server: http }).on('connection', (socket, { url }) => {
    if (!listeners.has(url)) listeners.set(url, listen(url.slice(1)));
    listeners.get(url).transport.accept(socket);
  });
  await new Promise((resolve) => http.listen(0, '127.0.0.1', resolve));
  return {
    url: (cluster) => `http://localhost:${http.address().port}/#${cluster}`,
    close: async () => {
      for (const { node } of listeners.values()) await (await node).leave();
      http.closeAllConnections();
      await new Promise((resolve) => http.close(resolve));
    },
  };
}

/** Starts a cluster's relay member. It is not a candidate, so a tab always leads. */
function listen(cluster) {
  const transport = websocket({ secret: 'none' });
  return { transport, node: join({ cluster, transport, candidate: false }) };
}
