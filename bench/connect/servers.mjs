import { createServer } from 'node:http';
import { fileURLToPath } from 'node:url';
import { createSignalingServer } from '@doyen/signaling/node';
import { build } from 'esbuild';
import { ExpressPeerServer } from 'peer';

/** Creates a site that serves one script and Doyen's signaling. It does not listen yet. */
export async function createSite(pageUrl) {
  const entryPoints = [fileURLToPath(pageUrl)];
  const { outputFiles } = await build({ entryPoints, bundle: true, write: false });
  const site = createServer((request, response) => {
    const isScript = request.url === '/page.js';
    response.setHeader('content-type', `text/${isScript ? 'javascript' : 'html'}; charset=utf-8`);
    response.end(isScript ? outputFiles[0].text : '<script src="/page.js"></script>');
  });
  const limits = { joinsPerIpPerMin: 100_000 };
  createSignalingServer({ limits, iceServers: [] }).attachAtNewAddress(site);
  return site;
}

/** Creates that site and a PeerJS server. Neither listens yet. */
export async function createServers(pageUrl) {
  const site = await createSite(pageUrl);
  const peerServer = createServer();
  // It starts when mounted in an Express app. Only its WebSocket endpoint is needed, so a stub will
  // do.
  ExpressPeerServer(peerServer).emit('mount', {
    request: {},
    response: {},
    engines: {},
    settings: {},
  });
  return { site, peerServer };
}
