import { once } from 'node:events';
import { createServer } from 'node:http';
import { fileURLToPath } from 'node:url';
import { addressOf, SERVER_ADDRESS } from '../../test-support/network/network.mjs';
import { createSite } from '../connect/servers.mjs';
import { startNostrRelay } from '../crowd/nostr-relay.mjs';

const Y_SIGNALING = new URL('../node_modules/y-webrtc/bin/server.js', import.meta.url);
const Y_SIGNALING_PORT = 4444;

/**
 * Starts each contender's signaling, and returns the page's URL, which names the other servers.
 * y-webrtc's server is a script, so it runs on a host of its own, which is just as far away.
 */
export async function startServers(network, ySignalingHost) {
  const site = await createSite(new URL('page.mjs', import.meta.url));
  const nostr = createServer();
  startNostrRelay({ server: nostr });
  // It has no request listener, so it never answers.
  const silent = createServer();
  await Promise.all([site, nostr, silent].map((server) => network.listen(server)));

  const command = [process.execPath, fileURLToPath(Y_SIGNALING)];
  const { stdout } = network.spawn(ySignalingHost, command, { PORT: Y_SIGNALING_PORT });
  await once(stdout, 'data', { signal: AbortSignal.timeout(10_000) });

  const hostOf = (server) => `${SERVER_ADDRESS}:${server.address().port}`;
  const query = new URLSearchParams({
    nostrUrl: `ws://${hostOf(nostr)}`,
    ySignalingUrl: `ws://${addressOf(ySignalingHost)}:${Y_SIGNALING_PORT}`,
    silentUrl: `http://${hostOf(silent)}`,
  });
  return new URL(`http://${hostOf(site)}/?${query}`);
}
