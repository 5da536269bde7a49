// Runs the demo's servers for all of a browser's tabs.
import { FeedServer } from '../../backend/feed-server.mjs';
import { SyncServer } from '../../backend/sync-server.mjs';
import { DISCOVERY_CHANNEL, type DiscoveryMessage, holdLock, lockReleased } from './protocol.ts';
import { Session } from './session.ts';
import { SignalingServer } from './signaling-server.ts';

// A browser can run several of these workers: one per tab if it lacks SharedWorker, or one per
// version after the site was updated. The others wait here until the server has ended.
void holdLock('doyen-demo/server').then(serve);

async function serve(): Promise<void> {
  const serverId = crypto.randomUUID();
  await holdLock(serverId);

  const backends = [new FeedServer(), new SyncServer(), new SignalingServer()];
  const clientIds = new Set<string>();

  const discovery = new BroadcastChannel(DISCOVERY_CHANNEL);
  const announce = (message: DiscoveryMessage) => discovery.postMessage(message);

  discovery.onmessage = async ({ data }: MessageEvent<DiscoveryMessage>) => {
    // A client says hello twice if it starts at the same moment as the server.
    if (data.type !== 'hello' || clientIds.has(data.clientId)) return;
    const { clientId } = data;

    clientIds.add(clientId);
    const session = new Session(new BroadcastChannel(clientId), backends);
    announce({ type: 'welcome', clientId, serverId });

    await lockReleased(clientId);
    session.end();
    clientIds.delete(clientId);
  };

  announce({ type: 'listening' });
}
