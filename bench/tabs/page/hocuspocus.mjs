import { sharedSocket } from '@doyen/yjs';
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';

const { contender, url, documents } = Object.fromEntries(new URLSearchParams(location.search));
const websocketProvider = new HocuspocusProviderWebsocket({
  url,
  WebSocketPolyfill:
    contender === 'shared' ? sharedSocket('hocuspocus', { user: null }) : WebSocket,
});
const providers = Array.from(
  { length: Number(documents) },
  (_, index) =>
    new HocuspocusProvider({
      websocketProvider,
      name: `document-${index}`,
      sessionAwareness: true,
    }),
);
for (const provider of providers) provider.attach();

globalThis.page = {
  get isSynced() {
    return providers.every((provider) => provider.synced);
  },
};
